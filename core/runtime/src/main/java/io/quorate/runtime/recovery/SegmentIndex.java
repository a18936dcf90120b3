package io.quorate.runtime.recovery;

import java.util.ArrayDeque;

/// Tells which segments of the node's log hold entries of one group. When a segment begins, the end
/// of the group's log is noted: earlier segments hold no needed entries beyond it. Entries that
/// were replaced meanwhile are not needed, though later segments may still hold some that followed
/// them ([RaftGroupLog#add]).
public final class SegmentIndex {
  /// Segments before `segment` hold no entries beyond `lastIndex` that are needed.
  private record Mark(long segment, long lastIndex) {}

  /// In ascending order of both numbers. If a group's log becomes shorter, later marks replace
  /// earlier ones.
  private final ArrayDeque<Mark> marks = new ArrayDeque<>();

  private long first;
  private long current;

  /// @param first the segment with which the log begins, or an earlier one
  public SegmentIndex(long first) {
    this.first = first;
    this.current = first;
  }

  /// From now on records are written to this segment, or to later ones. The group's log ends with
  /// `lastIndex`.
  public void begins(long segment, long lastIndex) {
    if (segment > current) {
      current = segment;
      while (!marks.isEmpty() && marks.getLast().lastIndex >= lastIndex) {
        marks.removeLast();
      }
      marks.add(new Mark(segment, lastIndex));
    }
  }

  /// Everything that is needed of the group's log is written to this segment, or a later one, once
  /// more.
  public void writtenAgain(long segment) {
    marks.clear();
    first = segment;
    current = segment;
  }

  /// The first segment with records of the group.
  public long first() {
    return first;
  }

  /// The segment that holds the first entry after `baseIndex`, or an earlier one.
  public long firstNeeded(long baseIndex) {
    while (!marks.isEmpty() && marks.peek().lastIndex <= baseIndex) {
      first = marks.remove().segment;
    }
    return first;
  }

  /// The segments before this one hold no needed entry beyond the returned index.
  public long lastIndexBefore(long segment) {
    return segment <= first
        ? 0
        : marks.stream()
            .filter(mark -> mark.segment >= segment)
            .mapToLong(Mark::lastIndex)
            .findFirst()
            .orElse(0);
  }
}
