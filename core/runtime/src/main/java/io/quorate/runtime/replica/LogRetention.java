package io.quorate.runtime.replica;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.group.ApplyQueue;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.recovery.EntryIndex;
import io.quorate.runtime.recovery.SegmentIndex;
import io.quorate.runtime.snapshot.Snapshots;

/// Which part of the node's log a group still needs. All groups write into one log, and its old
/// segments are deleted when no group needs them.
///
/// Owned by the node's thread.
public final class LogRetention {
  private final long group;
  private final Engine engine;
  private final ApplyQueue applyQueue;
  private final Snapshots snapshots;
  private final SegmentIndex segments;
  private final EntryIndex entries;

  LogRetention(GroupState state, Snapshots snapshots, SegmentIndex segments) {
    this.group = state.group();
    this.engine = state.engine();
    this.applyQueue = state.applyQueue();
    this.snapshots = snapshots;
    this.segments = segments;
    this.entries = state.entryIndex();
  }

  /// From now on everything is written into this segment of the node's log, or a later one.
  public void segmentBegins(long segment) {
    segments.begins(segment, engine.status().lastIndex());
  }

  /// The first segment of the node's log that holds something which the group needs. Without a
  /// snapshot that is where the group was founded.
  public long firstNeededSegment() {
    long base = engine.status().baseIndex();
    long covered = snapshots.index();
    InvariantViolation.unless(
        base <= covered,
        "the log of group %d begins after entry %d, but the last snapshot ends at %d",
        group,
        base,
        covered);
    return covered == 0 ? segments.first() : segments.firstNeeded(base);
  }

  /// Whether a snapshot covers everything that is decided, and the log does not hold it any more.
  /// The rest may stay undecided for as long as the group is idle, or has no quorum.
  public boolean isSettled() {
    long applied = applyQueue.appliedIndex();
    return applied > 0 && engine.status().baseIndex() == applied;
  }

  /// The retained log is written into this segment, or a later one, once more.
  void writtenAgain(long segment) {
    segments.writtenAgain(segment);
  }

  /// The size of the durable entries in the log.
  public long bytes() {
    return entries.bytes();
  }

  /// Whether this replica leads, and a member may lack entries that are before this segment.
  public boolean isBehind(NodeId member, long segment) {
    return engine.matchIndex(member) < segments.lastIndexBefore(segment);
  }

  /// Drops the entries before this segment as far as that needs no snapshot.
  public void dropCoveredBefore(long segment) {
    snapshots.dropWhenCovered(segments.lastIndexBefore(segment));
  }

  /// Drops all applied entries before this segment.
  public void dropBefore(long segment) {
    snapshots.replaceEntries(segments.lastIndexBefore(segment));
  }

  public long indexMemory() {
    return entries.memory();
  }

  /// Drops the older half of the records that a snapshot covers.
  public void shortenIndex() {
    snapshots.dropWhenCovered(entries.middleOf(snapshots.index()));
  }
}
