package io.quorate.protocol.multipaxos;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.SnapshotHead;
import java.util.List;

/// What a node reads from its disk when it starts (see [MultiPaxosStateBuilder]).
///
/// @param promised the highest ballot that it has promised
/// @param snapshot the newest snapshot, of index 0 if there is none
/// @param base the slot before the first one in the log; not after the end of the snapshot, and not
///   before its [SnapshotHead#configurationIndex]
/// @param chosen the values up to here were known to be chosen
/// @param accepted the accepted values after `base`, in order of slots; without gaps up to `chosen`
public record MultiPaxosState(
    Ballot promised, SnapshotHead snapshot, long base, long chosen, List<Accepted> accepted) {
  public MultiPaxosState {
    accepted = List.copyOf(accepted);
  }

  /// For a new group.
  public static MultiPaxosState initial(Configuration configuration) {
    return new MultiPaxosState(Ballot.NONE, new SnapshotHead(0, 0, configuration), 0, 0, List.of());
  }
}
