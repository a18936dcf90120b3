package io.quorate.runtime.log;

import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.Share;
import io.quorate.runtime.SnapshotOptions;
import java.util.function.BooleanSupplier;

/// Limits what a start has to apply again: the entries of all groups that no snapshot covers.
///
/// | these entries exceed | what happens |
/// | --- | --- |
/// | twice [SnapshotOptions#everyBytes] | the groups with most take a snapshot, if that costs less than their replay |
/// | twice the account of the logs | they do so whatever it costs: a start holds the entries before clients and caches need the heap |
/// | twice that | replicas take no entries while snapshots wait for their turns |
///
/// Owned by the node's thread.
public final class ReplayBudget {
  /// Replaying this much takes about as long as the syncs of a small snapshot.
  private static final long SNAPSHOT_COST_BYTES = 128 << 10;

  private static final int CHECKS_PER_BUDGET = 16;

  /// Leaves room to double a limit twice.
  private static final long UNLIMITED = Long.MAX_VALUE / 8;

  private final long usualBytes;
  private final long bytesMax;
  private final BooleanSupplier areSnapshotsQueued;
  private long bytes;
  private long bytesSinceCheck;

  ReplayBudget(SnapshotOptions options, MemoryAccounts memory, BooleanSupplier areSnapshotsQueued) {
    this.bytesMax = 2 * Math.min(UNLIMITED, memory.of(Share.LOG).bytesMax());
    this.usualBytes = Math.min(bytesMax, 2 * Math.min(UNLIMITED, options.everyBytes()));
    this.areSnapshotsQueued = areSnapshotsQueued;
  }

  /// Entries were applied, or with a negative number, a snapshot has covered them.
  public void add(long change) {
    bytes += change;
    bytesSinceCheck += Math.max(0, change);
  }

  /// Whether so much was applied since the last check that the node has to look at its groups
  /// again.
  public boolean claimCheck() {
    boolean isDue = bytesSinceCheck > usualBytes / CHECKS_PER_BUDGET;
    if (isDue) {
      bytesSinceCheck = 0;
    }
    return isDue;
  }

  public boolean isExceeded() {
    return bytes > usualBytes;
  }

  /// Whether a group has to take a snapshot.
  ///
  /// @param allBytes what all groups would replay after the snapshots that are planned
  /// @param snapshotBytes the length of the group's last snapshot
  public boolean needsSnapshot(long allBytes, long ownBytes, long snapshotBytes) {
    boolean isWorthIt = ownBytes >= Math.max(SNAPSHOT_COST_BYTES, snapshotBytes);
    return ownBytes > 0 && allBytes > (isWorthIt ? usualBytes : bytesMax);
  }

  /// Many groups can fill their logs faster than they take turns. Without a queue they go on,
  /// because commands may be needed to free space for a snapshot.
  public boolean isExhausted() {
    return bytes >= 2 * bytesMax && areSnapshotsQueued.getAsBoolean();
  }
}
