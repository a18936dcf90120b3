package io.quorate.protocol.paxos;

import java.time.Duration;

/// How long a proposer waits. Safety does not depend on it.
///
/// @param roundTimeout a round is given up after one to two of these; should be several times as
///   long as a message and a write take
/// @param backOff the longest random wait of a proposer that was preempted by another. The longer
///   it is in comparison to a round, the more rarely two proposers preempt each other again.
public record ProposerOptions(Duration roundTimeout, Duration backOff) {
  public static final ProposerOptions DEFAULT =
      new ProposerOptions(Duration.ofMillis(1000), Duration.ofMillis(200));

  public ProposerOptions {
    if (roundTimeout.isNegative() || roundTimeout.isZero()) {
      throw new IllegalArgumentException("roundTimeout must be positive: " + roundTimeout);
    }
    if (backOff.isNegative()) {
      throw new IllegalArgumentException("backOff must not be negative: " + backOff);
    }
  }
}
