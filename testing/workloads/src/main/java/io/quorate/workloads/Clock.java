package io.quorate.workloads;

import io.quorate.client.Environment;
import java.time.Duration;

/// The time since the clients have started.
public final class Clock {
  private final Environment environment;
  private final long start;

  public Clock(Environment environment) {
    this.environment = environment;
    this.start = environment.nanoTime();
  }

  public long millis() {
    return (environment.nanoTime() - start) / 1_000_000;
  }

  public boolean hasReached(Duration time) {
    return millis() >= time.toMillis();
  }
}
