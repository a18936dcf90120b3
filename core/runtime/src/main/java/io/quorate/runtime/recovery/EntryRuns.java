package io.quorate.runtime.recovery;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.runtime.codec.GroupCopy.Position;
import io.quorate.runtime.codec.Mark;
import io.quorate.runtime.codec.NodeRecord;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/// In which runs of the members a node has stored each entry of its log. Each batch ends with the
/// marks of all members, so the next marks after an entry tell that.
final class EntryRuns {
  /// For each group, the runs from an index on.
  private final Map<Long, NavigableMap<Long, SortedSet<Long>>> byGroup = new HashMap<>();

  /// The latest entry of each group.
  private final Map<Long, Position> furthest = new HashMap<>();

  /// The lowest index of each group since the last marks of several members.
  private final Map<Long, Long> unmarked = new HashMap<>();

  /// The runs that marks have named since then.
  private SortedSet<Long> named = new TreeSet<>();

  /// Those of the first batch. They stand for entries in deleted segments.
  private Optional<SortedSet<Long>> first = Optional.empty();

  /// Adds any record of the log, in the order in which they were written.
  void replay(NodeRecord record) {
    switch (record) {
      case NodeRecord.RaftBase(var group, var head) -> begins(group, head);
      case NodeRecord.RaftEntries(var group, var entries) -> {
        stored(group, entries.getFirst().index());
        reached(group, new Position(entries.getLast().term(), entries.getLast().index()));
      }
      case NodeRecord.MultiPaxos(var group, MultiPaxosRecord.LogStarted(var head, _)) ->
          begins(group, head);
      case NodeRecord.MultiPaxos(var group, MultiPaxosRecord.AcceptedValues(var values)) ->
          values.forEach(each -> {
            stored(group, each.slot());
            reached(group, new Position(each.value().epoch(), each.slot()));
          });
      case NodeRecord.Marks(var byNode) -> marked(byNode);
      default -> {}
    }
  }

  /// The record is also repeated for a snapshot that the node has taken itself.
  private void begins(long group, SnapshotHead head) {
    Position end = new Position(head.epoch(), head.index());
    if (end.compareTo(furthest.getOrDefault(group, Position.START)) > 0) {
      stored(group, 0);
      reached(group, end);
    }
  }

  private void reached(long group, Position position) {
    furthest.merge(group, position, BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  private void stored(long group, long index) {
    unmarked.merge(group, index, Math::min);
  }

  /// A single mark can stand in the middle of a batch, when a peer has begun a run.
  private void marked(Map<NodeId, Mark> marks) {
    marks.values().forEach(mark -> named.add(mark.run()));
    if (marks.size() > 1) {
      unmarked.forEach(this::assign);
      unmarked.clear();
      first = first.or(() -> Optional.of(named));
      named = new TreeSet<>();
    }
  }

  private void assign(long group, long from) {
    NavigableMap<Long, SortedSet<Long>> runs = byGroup.computeIfAbsent(group, _ -> new TreeMap<>());
    runs.tailMap(from).clear();
    if (runs.isEmpty() || !runs.lastEntry().getValue().equals(named)) {
      runs.put(from, named);
    }
  }

  /// All records were added. Empty if the log has no marks.
  SortedSet<Long> at(long group, long index) {
    if (index >= unmarked.getOrDefault(group, Long.MAX_VALUE)) {
      return named;
    }
    return Optional.ofNullable(byGroup.get(group))
        .map(runs -> runs.floorEntry(index))
        .map(Map.Entry::getValue)
        .or(() -> first)
        .orElse(named);
  }
}
