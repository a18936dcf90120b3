package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.KvView;
import io.quorate.runtime.StateFiles;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Threads that read from views while pages are written, evicted and cleaned.
class ReadersTest {
  private static final int KEYS = 200;

  /// Background work on other threads. What it results in waits for [#complete].
  private static final class Files implements StateFiles {
    private final SnapshotStore store;
    private final ExecutorService threads;
    private final ConcurrentLinkedQueue<Runnable> completed = new ConcurrentLinkedQueue<>();
    private final Set<String> released = new HashSet<>();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    Files(ExecutorService threads) throws IOException {
      this.store = SnapshotStore.open(new MemoryDisk());
      this.threads = threads;
    }

    @Override
    public StateFile create() throws IOException {
      return store.createFile(1);
    }

    @Override
    public void release(StateFile file) {
      assertThat(released.add(file.name())).as("%s is released once", file).isTrue();
      try {
        store.deleteFile(file.name());
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public <T> void background(Callable<T> work, Consumer<T> done) {
      var _ =
          threads.submit(() -> {
            try {
              T result = work.call();
              completed.add(() -> done.accept(result));
            } catch (Throwable e) {
              failure.set(e);
            }
          });
    }

    @Override
    public boolean damaged(StateFile file, IOException why) {
      failure.set(why);
      return true;
    }

    void complete() {
      for (Runnable next = completed.poll(); next != null; next = completed.poll()) {
        next.run();
      }
      assertThat(failure.get()).isNull();
    }
  }

  private static Bytes value(Bytes key, long revision) {
    return Bytes.utf8((key.toUtf8() + "=" + revision + ";").repeat(5));
  }

  @Test
  void readers_find_what_was_written() throws Exception {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Files files = new Files(threads);
      KvStateMachine state =
          new KvStateMachine(
              new StoreOptions(256, 1024, 16 << 10, 8 << 10, 0), PageMemory.withCaches(32 << 10));
      state.useFiles(files);
      KvStore store = state.store();
      AtomicReference<KvView> view = new AtomicReference<>(store.view());
      AtomicLong reads = new AtomicLong();
      long end = System.nanoTime() + 1_000_000_000;
      List<Future<?>> readers = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        SplittableRandom random = new SplittableRandom(i);
        readers.add(
            threads.submit(() -> {
              KvView old = view.get();
              while (System.nanoTime() < end) {
                old = random.nextInt(50) == 0 ? view.get() : old;
                KvView read = random.nextBoolean() ? old : view.get();
                int from = random.nextInt(KEYS);
                KvOperation.Range range =
                    new KvOperation.Range(key(from), key(from + random.nextInt(20)), 0, 0);
                for (KeyValue kv : ((KvResponse.Range) read.range(range)).kvs()) {
                  assertThat(kv.value()).isEqualTo(value(kv.key(), kv.modRevision()));
                  reads.incrementAndGet();
                }
              }
            }));
      }
      SplittableRandom random = new SplittableRandom(9);
      while (System.nanoTime() < end) {
        Bytes key = key(random.nextInt(KEYS));
        store.apply(new Command.Put(key, value(key, store.revision() + 1)));
        if (random.nextInt(500) == 0) {
          store.apply(new Command.Compact(store.revision(), false));
        }
        view.set(store.view());
        files.complete();
        store.continueCompaction();
      }
      for (Future<?> reader : readers) {
        reader.get();
      }
      files.complete();
      assertThat(reads).hasPositiveValue();
    }
  }

  private static Bytes key(int number) {
    return Bytes.utf8("k%03d".formatted(number));
  }
}
