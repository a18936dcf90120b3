package io.quorate.runtime.replica;

import io.quorate.bytes.InvariantViolation;
import io.quorate.runtime.recovery.SegmentIndex;

/// Which part of the node's log a group still needs. All groups write into one log, and its old
/// segments are deleted when no group needs them.
///
/// Owned by the node's thread.
public final class LogRetention {
  private final Replica<?, ?> replica;
  private final SegmentIndex segments;

  LogRetention(Replica<?, ?> replica, SegmentIndex segments) {
    this.replica = replica;
    this.segments = segments;
  }

  /// From now on everything is written into this segment of the node's log, or a later one.
  public void segmentBegins(long segment) {
    segments.begins(segment, replica.engine.status().lastIndex());
  }

  /// The first segment of the node's log that holds something which the group needs. Without a
  /// snapshot that is where the group was founded.
  public long firstNeededSegment() {
    long base = replica.engine.status().baseIndex();
    long covered = replica.snapshots.index();
    InvariantViolation.unless(
        base <= covered,
        "the log of group %d begins after entry %d, but the last snapshot ends at %d",
        replica.group,
        base,
        covered);
    return covered == 0 ? segments.first() : segments.firstNeeded(base);
  }

  /// Whether a snapshot covers everything that is decided, and the log does not hold it any more.
  /// The rest may stay undecided for as long as the group is idle, or has no quorum.
  public boolean isSettled() {
    long applied = replica.state.appliedIndex();
    return applied > 0 && replica.engine.status().baseIndex() == applied;
  }

  /// The retained log is written into this segment, or a later one, once more.
  public void writtenAgain(long segment) {
    segments.writtenAgain(segment);
  }
}
