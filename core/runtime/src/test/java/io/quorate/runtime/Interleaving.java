package io.quorate.runtime;

import io.quorate.wal.Disk;
import io.quorate.wal.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// Interleaves several tasks. Each has its own thread, and one thread at a time runs until its next
/// disk operation. A seed chooses the thread, so every run can be repeated. Some tasks are slow:
/// others can end before they begin.
final class Interleaving {
  private static final ThreadLocal<Worker> CURRENT = new ThreadLocal<>();

  private final SplittableRandom random;

  Interleaving(long seed) {
    this.random = new SplittableRandom(seed);
  }

  private static final class Worker {
    final Semaphore mayRun = new Semaphore(0);
    final Semaphore paused = new Semaphore(0);
    final int priority;
    volatile Optional<Runnable> end = Optional.empty();

    Worker(Supplier<Runnable> work, int priority) {
      this.priority = priority;
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            CURRENT.set(this);
            mayRun.acquireUninterruptibly();
            end = Optional.of(work.get());
            paused.release();
          });
    }

    void pause() {
      paused.release();
      mayRun.acquireUninterruptibly();
    }

    /// Until it pauses or is over.
    void goOn() {
      mayRun.release();
      paused.acquireUninterruptibly();
    }
  }

  /// Returns when all tasks have ended.
  ///
  /// @param works each returns an action for the caller's thread, which may add further tasks
  void run(Queue<? extends Supplier<Runnable>> works) {
    List<Worker> workers = new ArrayList<>();
    while (!works.isEmpty() || !workers.isEmpty()) {
      while (!works.isEmpty()) {
        workers.add(new Worker(works.remove(), random.nextInt()));
      }
      Worker next =
          random.nextInt(4) == 0
              ? workers.get(random.nextInt(workers.size()))
              : Collections.max(workers, Comparator.comparingInt(worker -> worker.priority));
      next.goOn();
      if (next.end.isPresent()) {
        workers.remove(next);
        next.end.get().run();
      }
    }
  }

  private static void pause() {
    Worker worker = CURRENT.get();
    if (worker != null) {
      worker.pause();
    }
  }

  /// The same disk, on which works take turns.
  static Disk disk(Disk disk) {
    return new Disk() {
      @Override
      public List<String> list() throws IOException {
        pause();
        return disk.list();
      }

      @Override
      public DiskFile open(String name) throws IOException {
        pause();
        return file(disk.open(name));
      }

      @Override
      public DiskFile create(String name) throws IOException {
        pause();
        return file(disk.create(name));
      }

      @Override
      public void delete(String name) throws IOException {
        pause();
        disk.delete(name);
      }

      @Override
      public void rename(String from, String to) throws IOException {
        pause();
        disk.rename(from, to);
      }

      @Override
      public void sync() throws IOException {
        pause();
        disk.sync();
      }

      @Override
      public String path(String name) {
        return disk.path(name);
      }

      @Override
      public void close() throws IOException {
        disk.close();
      }
    };
  }

  private static DiskFile file(DiskFile file) {
    return new DiskFile() {
      @Override
      public void write(ByteBuffer source, long offset) throws IOException {
        pause();
        file.write(source, offset);
      }

      @Override
      public void read(ByteBuffer target, long offset) throws IOException {
        pause();
        file.read(target, offset);
      }

      @Override
      public long size() throws IOException {
        return file.size();
      }

      @Override
      public void sync() throws IOException {
        pause();
        file.sync();
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }
}
