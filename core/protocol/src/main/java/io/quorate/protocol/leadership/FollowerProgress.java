package io.quorate.protocol.leadership;

import io.quorate.protocol.NodeId;

/// What a leader knows of the log of one other member, and how it sends its own.
public interface FollowerProgress {
  NodeId id();

  /// The member is known to hold the leader's log up to here, durably (Raft's matchIndex).
  long match();

  /// Whether the member holds the log up to here and was told that it is committed.
  boolean knowsCommitted(long index);

  /// The latest heartbeat round that the member has answered.
  long round();

  /// A regular heartbeat of this round was sent. Heartbeats that only confirm reads do not count:
  /// there may be thousands of them a second.
  void heartbeatSent(long sentRound);

  /// Sends what is due.
  void replicate();
}
