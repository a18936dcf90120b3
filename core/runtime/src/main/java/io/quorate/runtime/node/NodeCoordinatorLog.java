package io.quorate.runtime.node;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.runtime.CoordinatorLog;
import io.quorate.runtime.recovery.CoordinatorRecords;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/// The [CoordinatorLog] of a node: records in the node's log, which share its writes and syncs.
final class NodeCoordinatorLog implements CoordinatorLog {
  private final Node node;
  private final CoordinatorRecords records;

  NodeCoordinatorLog(Node node) {
    this.node = node;
    this.records = node.recovery.coordinator();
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
      node.writes.add(node.codec.encodeCommitEnded(transaction));
      node.ports.wakeUp().run();
    }
  }

  @Override
  public void adopt(SortedMap<TransactionId, List<NodeId>> commits, boolean all, Runnable durable) {
    commits.forEach(records::committed);
    if (all) {
      records.completeFrom(0);
    }
    node.writes.addAll(records.encode(node.codec));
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
      node.writes.add(node.codec.encodeCommitsComplete(epoch));
    }
    whenDurable(then);
  }

  @Override
  @Deprecated
  public boolean hasRoom() {
    return !node.ports.log().reserveExhausted();
  }

  @Override
  @Deprecated
  public void commit(TransactionId transaction, List<NodeId> participants, Runnable durable) {
    records.committed(transaction, participants);
    node.writes.add(node.codec.encodeCommitted(transaction, participants));
    whenDurable(durable);
  }

  private void whenDurable(Runnable action) {
    node.writes.whenDurable(action);
    node.ports.wakeUp().run();
  }
}
