package io.quorate.protocol.raft;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// Bounds the drift of each server's clock. In one second of real time a clock advances by at least
/// `1000 - perMille` and at most `1000 + perMille` milliseconds. The clock of a virtual machine
/// that is suspended or migrated may stand still, which exceeds any bound.
///
/// @param perMille from 0 to 999
@API(status = STABLE)
public record ClockDrift(int perMille) {
  public ClockDrift {
    if (perMille < 0 || perMille > 999) {
      throw new IllegalArgumentException(
          "a clock's drift must be from 0 to 999 per mille, not " + perMille);
    }
  }

  /// How long the leader may rely on a lease, by its own clock, if a follower has granted it for
  /// this long by the follower's clock. The leader's clock may be slow, and the follower's fast.
  long reliable(long promisedNanos) {
    return promisedNanos / (1000 + perMille) * (1000 - perMille);
  }
}
