package io.quorate.runtime.replica;

import java.time.Duration;
import java.util.Optional;

/// Limits how often something is logged, for example a warning that concerns a thousand groups at
/// once.
public final class RateLimiter {
  private final long whileNanos;
  private Optional<Long> toldAt = Optional.empty();

  RateLimiter(Duration aWhile) {
    this.whileNanos = aWhile.toNanos();
  }

  /// Whether to log it now. If so, it counts as logged.
  public boolean isDue(long now) {
    boolean due = toldAt.map(at -> now - at >= whileNanos).orElse(true);
    if (due) {
      toldAt = Optional.of(now);
    }
    return due;
  }
}
