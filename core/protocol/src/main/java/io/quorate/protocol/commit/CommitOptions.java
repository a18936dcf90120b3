package io.quorate.protocol.commit;

import java.time.Duration;

/// Timeouts of a process. Safety does not depend on them, except in three-phase commit: that is its
/// flaw.
///
/// @param timeout after which a process stops waiting for others
/// @param retryInterval after which it repeats a request to a participant, a resource or the
///   decision log
public record CommitOptions(Duration timeout, Duration retryInterval) {
  public CommitOptions {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("timeout must be positive: " + timeout);
    }
    if (retryInterval.isNegative() || retryInterval.isZero()) {
      throw new IllegalArgumentException("retry interval must be positive: " + retryInterval);
    }
  }
}
