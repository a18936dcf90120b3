package io.quorate.protocol.raft;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.SnapshotHead;
import java.util.List;

/// What a server reads from its disk when it starts: the result of all durable writes.
///
/// @param snapshot the newest snapshot, of index 0 if there is none; what it covers is committed
/// @param base the entry before the first one in the log, not after the end of the snapshot
/// @param entries the log after `base`, without gaps, in agreement with the snapshot
public record RaftState(
    HardState hardState, SnapshotHead snapshot, EntryId base, List<Entry> entries) {
  /// For a new group.
  public static RaftState initial(Configuration configuration) {
    SnapshotHead none = new SnapshotHead(0, 0, configuration);
    return new RaftState(HardState.INITIAL, none, EntryId.NONE, List.of());
  }

  /// With other entries after the same base.
  public RaftState withEntries(List<Entry> replaced) {
    return new RaftState(hardState, snapshot, base, replaced);
  }

  public RaftState withHardState(HardState changed) {
    return new RaftState(changed, snapshot, base, entries);
  }

  /// For a server that joins a group. It knows no member, accepts the log of any leader, and starts
  /// no election before its log says that it is a voter.
  public static RaftState joining() {
    return initial(Configuration.UNKNOWN);
  }
}
