package io.quorate.runtime.recovery;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.wal.LogRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/// The sum of the records that a node's log holds of its [io.quorate.runtime.CoordinatorLog].
public final class CoordinatorRecords {
  private final SortedMap<TransactionId, List<NodeId>> commits = new TreeMap<>();
  private OptionalLong completeFrom = OptionalLong.empty();

  public void committed(TransactionId transaction, List<NodeId> participants) {
    commits.put(transaction, List.copyOf(participants));
  }

  public void ended(TransactionId transaction) {
    commits.remove(transaction);
  }

  public void completeFrom(long epoch) {
    completeFrom = OptionalLong.of(epoch);
  }

  /// The commits that have not ended, and their participants.
  public SortedMap<TransactionId, List<NodeId>> commits() {
    return Collections.unmodifiableSortedMap(commits);
  }

  /// The first epoch of which every commit was recorded in this log.
  public OptionalLong completeFrom() {
    return completeFrom;
  }

  public boolean isEmpty() {
    return commits.isEmpty() && completeFrom.isEmpty();
  }

  /// Records with the same content.
  public List<LogRecord> encode(RecordCodec codec) {
    List<LogRecord> records = new ArrayList<>();
    completeFrom.ifPresent(epoch -> records.add(codec.encodeCommitsComplete(epoch)));
    commits.forEach((transaction, participants) ->
        records.add(codec.encodeCommitted(transaction, participants)));
    return records;
  }
}
