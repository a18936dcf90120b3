package io.quorate.verify.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// The machine as this process sees it. Classes of the server call it instead of the JDK.
///
/// Thread-safe.
public final class Machine {
  private static final int KILLED = 137;
  private static final long SYNC_MILLIS_MIN = 50;
  private static final long SYNC_MILLIS_MAX = 1000;

  /// Backwards, as after a correction by a time server. Many programs survive only the other one.
  private static final Duration CLOCK_STEP = Duration.ofHours(-1);

  /// Whatever changes files holds the read lock, so that nothing happens after a loss of power.
  private static final ReadWriteLock POWER = new ReentrantReadWriteLock();

  private static volatile MachineFault present = MachineFault.NONE;

  private Machine() {}

  /// Reads the present fault from a file whenever that changes.
  static void follow(Path folder, String name) throws IOException {
    WatchService changes = folder.getFileSystem().newWatchService();
    var _ = folder.register(changes, StandardWatchEventKinds.ENTRY_CREATE);
    if (Files.exists(folder.resolve(name))) {
      begin(MachineFault.of(Files.readString(folder.resolve(name))));
    }
    Thread follower =
        new Thread(
            () -> {
              while (true) {
                try {
                  var key = changes.take();
                  boolean isOurs =
                      key.pollEvents().stream()
                          .anyMatch(event -> String.valueOf(event.context()).equals(name));
                  if (isOurs) {
                    begin(MachineFault.of(Files.readString(folder.resolve(name))));
                  }
                  var _ = key.reset();
                } catch (IOException | InterruptedException e) {
                  throw new IllegalStateException("the agent cannot read its file", e);
                }
              }
            },
            "fault-agent");
    follower.setDaemon(true);
    follower.start();
  }

  private static void begin(MachineFault fault) {
    boolean isLastLost = present == MachineFault.LOST_SYNCS;
    present = fault;
    if (fault == MachineFault.POWER_LOSS) {
      POWER.writeLock().lock(); // and never unlocked
      UnsyncedWrites.lose(isLastLost ? () -> 0 : ThreadLocalRandom.current());
      Runtime.getRuntime().halt(KILLED);
    }
  }

  /// Changes files. Does not return after a loss of power.
  static <T> T change(FileAction<T> action) throws IOException {
    POWER.readLock().lock();
    try {
      return action.run();
    } finally {
      POWER.readLock().unlock();
    }
  }

  /// Something that needs a disk.
  ///
  /// @param <T> what it returns
  @FunctionalInterface
  interface FileAction<T> {
    T run() throws IOException;
  }

  static void requireSpace(long neededSize, long size) throws IOException {
    if (present == MachineFault.FULL_DISK && neededSize > size) {
      throw new IOException("No space left on device");
    }
  }

  /// Called before each sync.
  ///
  /// @return whether the disk syncs
  static boolean beginSync() throws IOException {
    if (present == MachineFault.FAILED_SYNCS) {
      throw new IOException("Input/output error");
    }
    if (present == MachineFault.SLOW_SYNCS) {
      try {
        Thread.sleep(ThreadLocalRandom.current().nextLong(SYNC_MILLIS_MIN, SYNC_MILLIS_MAX));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
    return present != MachineFault.LOST_SYNCS;
  }

  /// Replaces [System#currentTimeMillis].
  public static long currentTimeMillis() {
    long time = System.currentTimeMillis();
    return present == MachineFault.WRONG_TIME ? time + CLOCK_STEP.toMillis() : time;
  }
}
