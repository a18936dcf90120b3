package io.quorate.verify;

import java.time.Duration;

/// The time since the clients have started.
final class Clock {
  private final long start = System.nanoTime();

  long millis() {
    return (System.nanoTime() - start) / 1_000_000;
  }

  boolean hasReached(Duration time) {
    return millis() >= time.toMillis();
  }
}
