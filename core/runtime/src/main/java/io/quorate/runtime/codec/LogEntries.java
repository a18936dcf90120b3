package io.quorate.runtime.codec;

import io.quorate.protocol.Content;
import io.quorate.protocol.Write;
import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.MultiPaxosWrite;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.RaftWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Entries of a group's log as its engine writes them, in the order of their indexes. With
/// Multi-Paxos there may be gaps.
public sealed interface LogEntries {
  int size();

  long index(int position);

  /// Of the leader that has created the entry.
  long epoch(int position);

  Content content(int position);

  LogEntries slice(int fromInclusive, int toExclusive);

  /// @param later of the same engine
  LogEntries followedBy(List<LogEntries> later);

  Write toWrite();

  /// The entries with indexes from `first` to `last`.
  default LogEntries between(long first, long last) {
    int from = 0;
    int to = size();
    while (from < to && index(from) < first) {
      from++;
    }
    while (from < to && index(to - 1) > last) {
      to--;
    }
    return slice(from, to);
  }

  static LogEntries of(Write write) {
    return write instanceof RaftWrite raft
        ? new OfRaft(raft.entries())
        : new OfPaxos(((MultiPaxosWrite) write).accepted());
  }

  /// Empty if the record is of another kind.
  static Optional<LogEntries> in(NodeRecord record) {
    return switch (record) {
      case NodeRecord.RaftEntries(_, var entries) -> Optional.of(new OfRaft(entries));
      case NodeRecord.MultiPaxos(_, MultiPaxosRecord.AcceptedValues(var values)) ->
          Optional.of(new OfPaxos(values));
      default -> Optional.empty();
    };
  }

  record OfRaft(List<Entry> entries) implements LogEntries {
    @Override
    public int size() {
      return entries.size();
    }

    @Override
    public long index(int position) {
      return entries.get(position).index();
    }

    @Override
    public long epoch(int position) {
      return entries.get(position).term();
    }

    @Override
    public Content content(int position) {
      return entries.get(position).content();
    }

    @Override
    public LogEntries slice(int fromInclusive, int toExclusive) {
      return new OfRaft(entries.subList(fromInclusive, toExclusive));
    }

    @Override
    public LogEntries followedBy(List<LogEntries> later) {
      List<Entry> all = new ArrayList<>(entries);
      later.forEach(part -> all.addAll(((OfRaft) part).entries));
      return new OfRaft(all);
    }

    @Override
    public Write toWrite() {
      return new RaftWrite(Optional.empty(), Optional.empty(), entries);
    }
  }

  record OfPaxos(List<Accepted> values) implements LogEntries {
    @Override
    public int size() {
      return values.size();
    }

    @Override
    public long index(int position) {
      return values.get(position).slot();
    }

    @Override
    public long epoch(int position) {
      return values.get(position).value().epoch();
    }

    @Override
    public Content content(int position) {
      return values.get(position).value().content();
    }

    @Override
    public LogEntries slice(int fromInclusive, int toExclusive) {
      return new OfPaxos(values.subList(fromInclusive, toExclusive));
    }

    @Override
    public LogEntries followedBy(List<LogEntries> later) {
      List<Accepted> all = new ArrayList<>(values);
      later.forEach(part -> all.addAll(((OfPaxos) part).values));
      return new OfPaxos(all);
    }

    @Override
    public Write toWrite() {
      return MultiPaxosWrite.of(values);
    }
  }
}
