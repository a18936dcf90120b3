package io.quorate.runtime.replica;

import io.quorate.protocol.Engine;
import java.time.Duration;
import java.util.Optional;

/// Measures how long a leader needs to reach a quorum and get its answers. This is the broadcast
/// time of Raft §5.6, which must be far below the election timeout. The longest recent one counts,
/// since one late heartbeat is enough for an election.
///
/// Recent means in this period or the one before.
final class BroadcastTimes {
  private static final long PERIOD_NANOS = Duration.ofSeconds(10).toNanos();

  /// A broadcast is too slow if it takes longer than this part of the election timeout. Raft asks
  /// for an order of magnitude.
  private static final int MARGIN = 10;

  private final long tooSlowNanos;
  private long seen;
  private long periodBegan;
  private long longest;
  private long longestBefore;

  BroadcastTimes(Duration electionTimeout) {
    this.tooSlowNanos = electionTimeout.toNanos() / MARGIN;
  }

  /// Notes the engine's last round of heartbeats, which may be known already or of an earlier term.
  void note(Optional<Engine.Round> lastRound, long now) {
    if (now - periodBegan >= PERIOD_NANOS) {
      longestBefore = now - periodBegan < 2 * PERIOD_NANOS ? longest : 0;
      longest = 0;
      periodBegan = now;
    }
    if (lastRound.isEmpty()) {
      seen = 0;
    } else if (lastRound.get().number() != seen) {
      seen = lastRound.get().number();
      longest = Math.max(longest, lastRound.get().answeredAt() - lastRound.get().sentAt());
    }
  }

  /// The longest recent broadcast in nanoseconds; 0 if there was none.
  long longestNanos() {
    return Math.max(longest, longestBefore);
  }

  /// Whether broadcasts are too slow for the election timeout.
  boolean areTooLong() {
    return longestNanos() > tooSlowNanos;
  }
}
