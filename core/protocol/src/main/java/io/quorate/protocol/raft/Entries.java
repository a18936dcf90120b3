package io.quorate.protocol.raft;

import io.quorate.bytes.InvariantViolation;
import java.util.ArrayList;
import java.util.List;

/// The entries of a [RaftLog] by their positions, from 0.
///
/// Most entries are committed, and only kept for servers that may fall behind. These are
/// [packed][PackedEntries], so that the garbage collector has few objects to copy and to visit.
final class Entries {
  private final ArrayList<PackedEntries> packed = new ArrayList<>();

  /// How many entries of the first pack are dropped.
  private int dropped;

  /// The entries after the packed ones.
  private final ArrayList<Entry> recent;

  Entries(List<Entry> entries) {
    this.recent = new ArrayList<>(entries);
  }

  int size() {
    return packedCount() + recent.size();
  }

  private int packedCount() {
    return packed.size() * PackedEntries.COUNT - dropped;
  }

  Entry get(int position) {
    if (position < 0 || position >= packedCount()) {
      return recent.get(position - packedCount());
    }
    int at = dropped + position;
    return packed.get(at / PackedEntries.COUNT).get(at % PackedEntries.COUNT);
  }

  List<Entry> range(int fromInclusive, int toExclusive) {
    Entry[] range = new Entry[toExclusive - fromInclusive];
    for (int i = 0; i < range.length; i++) {
      range[i] = get(fromInclusive + i);
    }
    return List.of(range);
  }

  void add(Entry entry) {
    recent.add(entry);
  }

  /// The entries before this position will not be replaced.
  void packBefore(int position) {
    int end = position - packedCount();
    int from = 0;
    for (; from + PackedEntries.COUNT <= end; from += PackedEntries.COUNT) {
      packed.add(new PackedEntries(recent.subList(from, from + PackedEntries.COUNT)));
    }
    if (from > 0) {
      recent.subList(0, from).clear();
    }
  }

  void dropFrom(int position) {
    InvariantViolation.unless(position >= packedCount(), "entry %d is packed", position);
    recent.subList(position - packedCount(), recent.size()).clear();
  }

  void dropBefore(int position) {
    if (position >= packedCount()) {
      recent.subList(0, position - packedCount()).clear();
      packed.clear();
      dropped = 0;
    } else {
      packed.subList(0, (dropped + position) / PackedEntries.COUNT).clear();
      dropped = (dropped + position) % PackedEntries.COUNT;
    }
  }
}
