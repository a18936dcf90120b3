package io.quorate.protocol.multipaxos;

import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// What one step writes. An empty write is a barrier: it is durable when all earlier writes are.
/// After a crash the disk may hold only the first records of a write.
public record MultiPaxosWrite(List<MultiPaxosRecord> records) implements Write {
  public MultiPaxosWrite {
    records = List.copyOf(records);
  }

  /// The first write after a disk rebuild, when the node has lost its log and got a snapshot from
  /// another.
  ///
  /// @param promised the highest ballot that the node may have promised
  public static MultiPaxosWrite rebuilt(Ballot promised, SnapshotHead snapshot) {
    return new MultiPaxosWrite(
        List.of(
            new MultiPaxosRecord.LogStarted(snapshot, true),
            new MultiPaxosRecord.Promised(promised)));
  }

  /// The values of all records, in order.
  public List<Accepted> accepted() {
    List<Accepted> all = new ArrayList<>();
    for (MultiPaxosRecord record : records) {
      if (record instanceof MultiPaxosRecord.AcceptedValues(var values)) {
        all.addAll(values);
      }
    }
    return all;
  }

  /// A write of nothing but these values.
  public static MultiPaxosWrite of(List<Accepted> values) {
    return new MultiPaxosWrite(
        values.isEmpty() ? List.of() : List.of(new MultiPaxosRecord.AcceptedValues(values)));
  }

  public boolean isBarrier() {
    return records.isEmpty();
  }

  @Override
  public String toString() {
    return records.isEmpty()
        ? "nothing"
        : records.stream().map(MultiPaxosRecord::toString).collect(Collectors.joining(", "));
  }
}
