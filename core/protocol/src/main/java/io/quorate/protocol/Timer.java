package io.quorate.protocol;

/// The timers of a protocol. At most one of each kind runs.
public enum Timer {
  /// No message from a leader has arrived for too long.
  ELECTION,
  /// A leader's next heartbeat is due.
  HEARTBEAT,
  /// A leader has to check whether it still hears a quorum.
  CHECK_QUORUM,
  /// A proposer of Basic Paxos starts its next round: the last one has timed out, or its back-off
  /// is over.
  NEXT_ROUND
}
