package io.quorate.jta.commit;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Counts the commits and rollbacks that are under way, so that a stop can wait for them.
/// Thread-safe.
public final class Completions {
  private int running;

  Completions() {}

  public synchronized void begin() {
    running++;
  }

  public synchronized void end() {
    if (--running == 0) {
      notifyAll();
    }
  }

  /// Waits until none is under way.
  ///
  /// @return how many are left when time is up
  synchronized int await(Duration atMost) throws InterruptedException {
    long end = System.nanoTime() + atMost.toNanos();
    while (running > 0 && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
    return running;
  }
}
