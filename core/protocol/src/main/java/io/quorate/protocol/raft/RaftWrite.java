package io.quorate.protocol.raft;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Write;
import java.util.List;
import java.util.Optional;

/// What one step writes, in this order. An empty write is a barrier: it is durable when all earlier
/// writes are.
///
/// @param restart if present, the log drops all entries and starts anew after this snapshot
/// @param entries replace everything in the log from the index of the first of them on
public record RaftWrite(
    Optional<HardState> hardState, Optional<SnapshotHead> restart, List<Entry> entries)
    implements Write {
  public RaftWrite {
    entries = List.copyOf(entries);
  }

  /// The first write after a disk rebuild, when the server has lost its log and got a snapshot from
  /// another. It may have voted in this term, and does not know for which server. The write says
  /// that it has voted for itself, so that it grants no second vote.
  ///
  /// @param term the highest in which the server may have voted
  public static RaftWrite rebuilt(NodeId self, long term, SnapshotHead snapshot) {
    HardState voted = new HardState(Math.max(term, snapshot.epoch()), Optional.of(self));
    return new RaftWrite(Optional.of(voted), Optional.of(snapshot), List.of());
  }

  public boolean isBarrier() {
    return hardState.isEmpty() && restart.isEmpty() && entries.isEmpty();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    hardState.ifPresent(text::append);
    restart.ifPresent(head -> text.append(text.isEmpty() ? "" : " ").append(head));
    if (!entries.isEmpty()) {
      text.append(text.isEmpty() ? "" : " ").append(entries);
    }
    return text.isEmpty() ? "nothing" : text.toString();
  }
}
