package io.quorate.simulator.server.lease;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Write;
import io.quorate.protocol.multipaxos.MultiPaxos;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.MultiPaxosStateBuilder;
import io.quorate.protocol.multipaxos.MultiPaxosWrite;
import io.quorate.protocol.multipaxos.Quorums;
import java.util.ArrayList;
import java.util.List;

final class PaxosDisk extends MemoryDisk {
  private final List<MultiPaxosRecord> records = new ArrayList<>();

  PaxosDisk(Configuration known) {
    super(new SnapshotHead(0, 0, known));
    records.add(new MultiPaxosRecord.LogStarted(newest(), false));
  }

  @Override
  MultiPaxos start(NodeId self, EngineOptions options) {
    MultiPaxosStateBuilder builder = new MultiPaxosStateBuilder(newest());
    records.forEach(builder::add);
    if (!builder.reachesSnapshot()) {
      records.add(builder.restartRecord());
    }
    return new MultiPaxos(self, options, Quorums.MAJORITIES, builder.state());
  }

  @Override
  void write(Write write) {
    records.addAll(((MultiPaxosWrite) write).records());
  }
}
