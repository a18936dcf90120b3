package io.quorate.runtime.node;

import io.quorate.runtime.log.Writes;
import io.quorate.runtime.port.NodeContext;
import io.quorate.wal.snapshot.SnapshotStore;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Deletes the files of released and dropped replicas.
///
/// A group's next replica stores nothing before they are gone. So a start knows the owner of each
/// file from the log alone, and two replicas never use the same file name at the same time.
///
/// Owned by the node's thread.
final class ReleasedFiles {
  private static final class Deletion {
    final BooleanSupplier areFilesInUse;
    Runnable next = () -> {};
    boolean isUnderWay;
    long retryAt;

    Deletion(BooleanSupplier areFilesInUse) {
      this.areFilesInUse = areFilesInUse;
    }
  }

  private final NodeContext context;
  private final Writes writes;
  private final SnapshotStore store;
  private final Map<Long, Deletion> deletions = new TreeMap<>();

  ReleasedFiles(NodeContext context, Writes writes, SnapshotStore store) {
    this.context = context;
    this.writes = writes;
    this.store = store;
  }

  /// Deletes the group's files when the records until now are durable, and the files are not in
  /// use.
  void delete(long group, BooleanSupplier areFilesInUse) {
    deletions.putIfAbsent(group, new Deletion(areFilesInUse));
  }

  /// Runs an action when the group has no files, in place of an action that waits already. An
  /// earlier process may have left some.
  void whenDeleted(long group, Runnable action) {
    deletions.computeIfAbsent(group, _ -> new Deletion(() -> false)).next = action;
  }

  /// To be called whenever the node runs, which it does after each background task.
  ///
  /// @return when to call again at the latest
  long run(long now) {
    long deadline = Long.MAX_VALUE;
    if (deletions.isEmpty()) {
      return deadline;
    }
    for (Map.Entry<Long, Deletion> each : deletions.entrySet()) {
      long group = each.getKey();
      Deletion deletion = each.getValue();
      if (deletion.retryAt > now) {
        deadline = Math.min(deadline, deletion.retryAt);
      } else if (!deletion.isUnderWay && !deletion.areFilesInUse.getAsBoolean()) {
        deletion.isUnderWay = true;
        writes.whenDurable(() -> begin(group, deletion));
      }
    }
    return deadline;
  }

  /// Actions of the replica that have waited for the log may have begun more background work.
  private void begin(long group, Deletion deletion) {
    if (deletion.areFilesInUse.getAsBoolean()) {
      deletion.isUnderWay = false;
      return;
    }
    context.background(
        () -> store.deleteGroup(group),
        isDeleted -> {
          if (isDeleted) {
            deletions.remove(group);
            deletion.next.run();
          } else {
            deletion.isUnderWay = false;
            deletion.retryAt = context.now() + context.electionTimeoutNanos();
          }
        });
  }
}
