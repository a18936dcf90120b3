package io.quorate.protocol;

import io.quorate.protocol.multipaxos.MultiPaxosMessage;
import io.quorate.protocol.paxos.PaxosMessage;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.protocol.zab.ZabMessage;

/// A message from one replica to another.
public sealed interface Message permits RaftMessage, MultiPaxosMessage, PaxosMessage, ZabMessage {
  /// Whether the receiver has to write log entries. A node with a full disk treats such a message
  /// as lost, which every protocol tolerates, and still votes and promises.
  default boolean carriesEntries() {
    return false;
  }

  /// Whether this message should arrive before larger ones that were sent earlier, on a slow link.
  /// Every protocol tolerates messages in any order. But if a heartbeat also finds out what was
  /// lost before it, overtaking would cause needless repetitions.
  default boolean mayOvertake() {
    return false;
  }
}
