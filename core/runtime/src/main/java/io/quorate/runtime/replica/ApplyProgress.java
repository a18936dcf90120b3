package io.quorate.runtime.replica;

/// Tells how old the state of a replica is: everything that it had heard by [#currentAt] to be
/// committed is applied.
///
/// Only one index is tracked at a time. So a replica that always stays one minute behind is
/// reported to be one to two minutes behind.
///
/// Times are those of the node.
final class ApplyProgress {
  /// The commit index that was known at `goalSetAt`.
  private long goal;

  private long goalSetAt;
  private long currentAt;

  /// The age counts from now: how old the state on the disk was is not known.
  ApplyProgress(long now) {
    this.goalSetAt = now;
    this.currentAt = now;
  }

  long currentAt() {
    return currentAt;
  }

  /// To be called before the replica handles what has arrived since the last time.
  ///
  /// @param commitHeard the last entry that it has heard to be committed
  /// @param heardAt when something was last heard of a leader
  void note(long appliedIndex, long commitHeard, long heardAt) {
    if (appliedIndex >= goal) {
      currentAt = goalSetAt;
      goal = commitHeard;
      goalSetAt = Math.max(goalSetAt, heardAt);
      if (appliedIndex >= goal) {
        currentAt = goalSetAt;
      }
    }
  }
}
