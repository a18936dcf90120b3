package io.quorate.bytes;

import java.time.Duration;
import java.util.function.LongUnaryOperator;

/// The pause before a retry: exponential backoff with jitter, as a pure value.
///
/// Jitter only shortens a pause, so the ceiling bounds the delay of a failover. Callers that failed
/// together do not retry together.
///
/// @param ceilingNanos the next pause without jitter
/// @param maxNanos the limit of the ceiling
/// @param hasFullJitter whether jitter may remove the whole pause, instead of up to half of it
public record Backoff(long ceilingNanos, long maxNanos, boolean hasFullJitter) {
  public Backoff {
    ceilingNanos = Math.min(ceilingNanos, maxNanos);
  }

  public static Backoff exponential(Duration first, Duration max) {
    return new Backoff(first.toNanos(), max.toNanos(), false);
  }

  public static Backoff constant(Duration ceiling) {
    return exponential(ceiling, ceiling);
  }

  /// Spreads the retries most widely, for callers that compete with each other.
  public Backoff withFullJitter() {
    return new Backoff(ceilingNanos, maxNanos, true);
  }

  public Backoff withMaxNanos(long nanos) {
    return new Backoff(ceilingNanos, nanos, hasFullJitter);
  }

  /// The backoff after one more failure.
  public Backoff doubled() {
    return new Backoff(2 * ceilingNanos, maxNanos, hasFullJitter);
  }

  /// Draws the next pause.
  ///
  /// @param random returns a number from 0 up to, but without, its argument
  public Duration pause(LongUnaryOperator random) {
    long jitterBound = hasFullJitter ? ceilingNanos : ceilingNanos / 2 + 1;
    return Duration.ofNanos(ceilingNanos - random.applyAsLong(jitterBound));
  }
}
