package io.quorate.protocol.leadership;

import io.quorate.protocol.Effect;
import io.quorate.protocol.Timer;
import java.time.Duration;

/// The timers of followers and leaders, derived from the election timeout and the heartbeat
/// interval.
public final class Timeouts {
  private final Effect.Arm electionTimeout;
  private final Effect.Arm preVoteTimeout;
  private final Effect.Arm hintTimeout;
  private final Effect.Arm heartbeat;
  private final Effect.Arm quorumCheck;
  private final Effect.Arm quorumCheckAfterWake;

  /// @param heartbeatInterval at most a third of the election timeout
  /// @throws IllegalArgumentException if it is longer, or not positive
  public Timeouts(Duration electionTimeout, Duration heartbeatInterval) {
    if (heartbeatInterval.isNegative() || heartbeatInterval.isZero()) {
      throw new IllegalArgumentException(
          "heartbeatInterval must be positive: " + heartbeatInterval);
    }
    if (electionTimeout.compareTo(heartbeatInterval.multipliedBy(3)) < 0) {
      throw new IllegalArgumentException(
          "electionTimeout must be at least three heartbeat intervals of %s: %s"
              .formatted(heartbeatInterval, electionTimeout));
    }
    Duration twoHeartbeats = heartbeatInterval.multipliedBy(2);
    this.electionTimeout =
        new Effect.Arm(
            Timer.ELECTION, electionTimeout, electionTimeout.multipliedBy(2).minusNanos(1));
    this.preVoteTimeout = new Effect.Arm(Timer.ELECTION, twoHeartbeats, electionTimeout);
    this.hintTimeout =
        new Effect.Arm(Timer.ELECTION, heartbeatInterval, heartbeatInterval.multipliedBy(3));
    this.heartbeat = exactly(Timer.HEARTBEAT, heartbeatInterval);
    this.quorumCheck = exactly(Timer.CHECK_QUORUM, electionTimeout);
    this.quorumCheckAfterWake = exactly(Timer.CHECK_QUORUM, electionTimeout.minus(twoHeartbeats));
  }

  private static Effect.Arm exactly(Timer timer, Duration delay) {
    return new Effect.Arm(timer, delay, delay);
  }

  // ---- followers and candidates

  /// From one to two election timeouts without a message from the leader. The random part makes it
  /// rare that two nodes start an election at the same time (Raft §5.2).
  public Effect.Arm electionTimeout() {
    return electionTimeout;
  }

  /// Up to one election timeout. Used before and between pre-votes, which disturb no leader that is
  /// alive.
  public Effect.Arm preVoteTimeout() {
    return preVoteTimeout;
  }

  /// One to three heartbeat intervals. Used after a disconnect hint, or when peers have connected:
  /// enough time for a leader that is alive to be heard over a new connection.
  public Effect.Arm hintTimeout() {
    return hintTimeout;
  }

  // ---- leaders

  public Effect.Arm heartbeat() {
    return heartbeat;
  }

  public Effect.Arm quorumCheck() {
    return quorumCheck;
  }

  /// The first check after quiescence. Followers may have failed an election timeout ago already,
  /// and the runtime notices that a little late; so they get less time to answer.
  public Effect.Arm quorumCheckAfterWake() {
    return quorumCheckAfterWake;
  }
}
