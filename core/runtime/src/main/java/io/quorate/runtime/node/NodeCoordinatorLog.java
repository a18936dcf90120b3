package io.quorate.runtime.node;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.runtime.CoordinatorLog;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.log.DiskState;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.recovery.CoordinatorRecords;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/// The [CoordinatorLog] of a node: records in the node's log, which share its writes and syncs.
final class NodeCoordinatorLog implements CoordinatorLog {
  private final NodeContext context;
  private final Writes writes;
  private final RecordCodec codec;
  private final DiskState disk;
  private final CoordinatorRecords records;

  NodeCoordinatorLog(NodeContext context, NodeLog log, CoordinatorRecords records) {
    this.context = context;
    this.writes = log.writes();
    this.codec = log.codec();
    this.disk = log.disk();
    this.records = records;
  }

  @Override
  public boolean isComplete(long epoch) {
    OptionalLong from = records.completeFrom();
    return from.isPresent() && epoch >= from.getAsLong();
  }

  @Override
  public void end(TransactionId transaction) {
    if (records.commits().containsKey(transaction)) {
      records.ended(transaction);
      writes.add(codec.encodeCommitEnded(transaction));
      context.wakeUp();
    }
  }

  @Override
  public void adopt(SortedMap<TransactionId, List<NodeId>> commits, boolean all, Runnable durable) {
    commits.forEach(records::committed);
    if (all) {
      records.completeFrom(0);
    }
    writes.addAll(records.encode(codec));
    whenDurable(durable);
  }

  @Override
  public SortedMap<TransactionId, List<NodeId>> commits() {
    return new TreeMap<>(records.commits());
  }

  @Override
  public boolean isCommitted(TransactionId transaction) {
    return records.commits().containsKey(transaction);
  }

  @Override
  @Deprecated
  public void begin(long epoch, Runnable then) {
    if (records.completeFrom().isEmpty()) {
      records.completeFrom(epoch);
      writes.add(codec.encodeCommitsComplete(epoch));
    }
    whenDurable(then);
  }

  @Override
  @Deprecated
  public boolean hasRoom() {
    return !disk.isReserveExhausted();
  }

  @Override
  @Deprecated
  public void commit(TransactionId transaction, List<NodeId> participants, Runnable durable) {
    records.committed(transaction, participants);
    writes.add(codec.encodeCommitted(transaction, participants));
    whenDurable(durable);
  }

  private void whenDurable(Runnable action) {
    writes.whenDurable(action);
    context.wakeUp();
  }
}
