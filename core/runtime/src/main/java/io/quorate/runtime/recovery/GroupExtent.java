package io.quorate.runtime.recovery;

import io.quorate.protocol.Configuration;

/// How far the log of a group reaches on one node.
///
/// @param lastEpoch of the last entry; Raft's term
/// @param lastIndex of the last entry, known to be decided or not. With Multi-Paxos entries may be
///   missing before it, and are subtracted
/// @param decided all entries up to here are known to be decided
/// @param members of the last configuration in the log
public record GroupExtent(long lastEpoch, long lastIndex, long decided, Configuration members) {
  @Override
  public String toString() {
    return "last entry %d/%d, known to be decided up to %d, members %s"
        .formatted(lastEpoch, lastIndex, decided, members);
  }
}
