package io.quorate.runtime.log;

import io.quorate.memory.MemoryAccounts;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import java.util.function.BooleanSupplier;

/// The parts of a node's log. A constructor takes out those that its class needs.
public record NodeLog(
    Writes writes,
    RecordCodec codec,
    DiskState disk,
    EntryMemory entryMemory,
    ReplayBudget replay,
    LogReads reads) {
  /// @param areSnapshotsQueued whether a group waits for its turn to take a snapshot
  public static NodeLog create(
      NodeContext context,
      Ports.Log port,
      MemoryAccounts memory,
      BooleanSupplier areSnapshotsQueued) {
    Writes writes = new Writes(port, context.options().requestBytesMax());
    return new NodeLog(
        writes,
        new RecordCodec(),
        new DiskState(context, port, writes),
        new EntryMemory(memory),
        new ReplayBudget(context.options().snapshots(), memory, areSnapshotsQueued),
        new LogReads(context, port));
  }
}
