package io.quorate.runtime.log;

import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;

/// The parts of a node's log. A constructor takes out those that its class needs.
public record NodeLog(Writes writes, RecordCodec codec, DiskState disk, EntryMemory entryMemory) {
  public static NodeLog create(NodeContext context, Ports.Log port, EntryMemory entryMemory) {
    Writes writes = new Writes(port, context.options().requestBytesMax());
    return new NodeLog(
        writes, new RecordCodec(), new DiskState(context, port, writes), entryMemory);
  }
}
