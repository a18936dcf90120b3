package io.quorate.runtime.replica;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Engine;
import io.quorate.runtime.group.ApplyQueue;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.recovery.SegmentIndex;
import io.quorate.runtime.snapshot.Snapshots;

/// Which part of the node's log a group still needs. All groups write into one log, and its old
/// segments are deleted when no group needs them.
///
/// Owned by the node's thread.
final class LogRetention {
  private final long group;
  private final Engine engine;
  private final ApplyQueue applyQueue;
  private final Snapshots snapshots;
  private final SegmentIndex segments;

  LogRetention(GroupState state, Snapshots snapshots, SegmentIndex segments) {
    this.group = state.group();
    this.engine = state.engine();
    this.applyQueue = state.applyQueue();
    this.snapshots = snapshots;
    this.segments = segments;
  }

  /// From now on everything is written into this segment of the node's log, or a later one.
  void segmentBegins(long segment) {
    segments.begins(segment, engine.status().lastIndex());
  }

  /// The first segment of the node's log that holds something which the group needs. Without a
  /// snapshot that is where the group was founded.
  long firstNeededSegment() {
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
  boolean isSettled() {
    long applied = applyQueue.appliedIndex();
    return applied > 0 && engine.status().baseIndex() == applied;
  }

  /// The retained log is written into this segment, or a later one, once more.
  void writtenAgain(long segment) {
    segments.writtenAgain(segment);
  }
}
