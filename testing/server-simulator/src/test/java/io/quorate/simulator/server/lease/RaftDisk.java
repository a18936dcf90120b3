package io.quorate.simulator.server.lease;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Write;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.HardState;
import io.quorate.protocol.raft.Raft;
import io.quorate.protocol.raft.RaftState;
import io.quorate.protocol.raft.RaftWrite;
import java.util.ArrayList;
import java.util.List;

final class RaftDisk extends MemoryDisk {
  private HardState hardState;

  /// The entry before the first one in the log.
  private EntryId base;

  private final List<Entry> entries = new ArrayList<>();

  RaftDisk(Configuration known) {
    this(RaftState.initial(known));
  }

  private RaftDisk(RaftState state) {
    super(state.snapshot());
    this.hardState = state.hardState();
    this.base = state.base();
  }

  @Override
  Raft start(NodeId self, EngineOptions options) {
    if (!base.equals(EntryId.endOf(newest())) && !holds(EntryId.endOf(newest()))) {
      restartAt(newest()); // the log does not lead to the snapshot
    }
    return new Raft(self, options, new RaftState(hardState, newest(), base, List.copyOf(entries)));
  }

  @Override
  void write(Write write) {
    if (write instanceof RaftWrite(var changed, var restart, var added)) {
      hardState = changed.orElse(hardState);
      restart.ifPresent(this::restartAt);
      if (!added.isEmpty()) {
        entries.subList(position(added.getFirst().index()), entries.size()).clear();
        entries.addAll(added);
      }
    }
  }

  private void restartAt(SnapshotHead head) {
    base = EntryId.endOf(head);
    entries.clear();
  }

  private int position(long index) {
    return Math.toIntExact(index - base.index() - 1);
  }

  private boolean holds(EntryId id) {
    int position = position(id.index());
    return position >= 0 && position < entries.size() && entries.get(position).term() == id.term();
  }
}
