package io.quorate.simulator.server.lease;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Write;

/// What a member has written. Every write is durable at once.
abstract class MemoryDisk {
  /// The newest snapshot.
  private SnapshotHead newest;

  MemoryDisk(SnapshotHead first) {
    newest = first;
  }

  /// @param known the members that the new member knows
  static MemoryDisk empty(EngineName engine, Configuration known) {
    return switch (engine) {
      case RAFT -> new RaftDisk(known);
      case MULTI_PAXOS -> new PaxosDisk(known);
    };
  }

  /// An engine with what it finds after a restart.
  abstract Engine start(NodeId self, EngineOptions options);

  abstract void write(Write write);

  /// A snapshot, the member's own or another's, is durable.
  final void snapshot(SnapshotHead head) {
    newest = head.index() > newest.index() ? head : newest;
  }

  final SnapshotHead newest() {
    return newest;
  }
}
