package io.quorate.runtime.node;

import io.quorate.protocol.EngineName;
import io.quorate.runtime.codec.GroupCopy;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.recovery.LogSummary;
import io.quorate.runtime.recovery.WriteFilter;
import io.quorate.runtime.replica.Replica;
import java.util.ArrayDeque;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Adds the hosted groups to the inventory for a peer that compares its disk with this one. All are
/// described as they are at the request. Their last writes are on the disk, and are read one group
/// after the other.
///
/// Owned by the node's thread.
final class InventoryReads {
  private record Pending(long group, EngineName engine, Consumer<Consumer<LogSummary>> summary) {}

  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private final SortedMap<Long, GroupCopy> copies = new TreeMap<>();
  private final WriteFilter filter;
  private final SortedSet<Long> runs;
  private final Consumer<SortedMap<Long, GroupCopy>> done;
  private boolean isReading;

  /// A group without evicted entries answers at once. Thousands of them must not deepen the stack.
  private boolean isInLoop;

  /// @param runs the latest one of each member
  InventoryReads(
      Replicas replicas,
      WriteFilter filter,
      SortedSet<Long> runs,
      Consumer<SortedMap<Long, GroupCopy>> done) {
    this.filter = filter;
    this.runs = runs;
    this.done = done;
    for (Replica<?, ?> replica : replicas.all()) {
      pending.add(new Pending(replica.group(), replica.kind().name(), replica.summarize()));
    }
  }

  void proceed() {
    isInLoop = true;
    while (!isReading && !pending.isEmpty()) {
      Pending next = pending.remove();
      isReading = true;
      next.summary.accept(summary -> add(next, summary));
    }
    isInLoop = false;
    if (!isReading) {
      done.accept(copies);
    }
  }

  private void add(Pending read, LogSummary summary) {
    copies.put(
        read.group,
        summary.copy(
            read.engine,
            command -> filter.isWrite(read.group, command),
            Inventory.WRITES_SENT,
            _ -> runs));
    isReading = false;
    if (!isInLoop) {
      proceed();
    }
  }
}
