package io.quorate.transaction;

import io.quorate.bytes.system.Retry;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/// Runs actions, most of them on the node's thread, and returns the time.
public interface Scheduler extends Retry.Timer {
  /// Runs an action on the node's thread. May be called by any thread.
  void execute(Runnable action);

  /// Runs an action on the node's thread after a delay.
  @Override
  void schedule(Duration delay, Runnable action);

  /// Runs a task that may wait for a disk, on another thread.
  default void runInBackground(Runnable task) {
    Thread.ofVirtual().name("transaction").start(task);
  }

  /// The node's monotonic time in nanoseconds, as in the status of its replicas.
  long nanoTime();

  /// Milliseconds since 1970, to be shown to operators. Decides nothing.
  long wallMillis();

  /// A random number from 0 up to, but without, `bound`.
  @Override
  default long random(long bound) {
    return ThreadLocalRandom.current().nextLong(bound);
  }
}
