package io.quorate.store;

import io.quorate.kv.mvcc.Checkpoint;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.memory.Account;
import io.quorate.runtime.StateFiles;
import io.quorate.wal.DiskFullException;
import io.quorate.wal.snapshot.CopyRateLimit.Kind;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Keeps the changed pages of one keyspace within their account ([PageMemory]).
///
/// Usually the [PageWriter] and snapshots write pages in the background, while commands are
/// applied. If they fall behind, or one command changes too much, the command
/// [pauses][StateFiles#pause] between two changes until its pages are written. Readers see nothing
/// of an incomplete command, and no snapshot names its pages, so a crash in between replays it.
///
/// If the disk is full, writes are retried for as long as it takes. From half of the account on,
/// the node counts as full and refuses new data, which leaves room for deletions and compactions.
///
/// Invariant: one writer at a time has the [KeyFiles]. No snapshot begins during a command, and a
/// paused command waits for the one that is under way.
///
/// Owned by the thread that executes a command, and otherwise by the node's thread.
final class ChangedPages {
  private final StoredChangeLog log;
  private final PageWriter values;
  private final KeyFiles keyFiles;
  private final StateFiles files;
  private final PageMemory memory;
  private final Account account;

  private @Nullable KeyTree keys;

  /// As of the last call on the node's thread.
  private long reportedBytes;

  /// The part of that which is values.
  private long valueBytes;

  /// The pages of values that the last view for a snapshot holds.
  private long snapshotBytes;

  private boolean isWritingKeys;
  private boolean isAskedToWrite;
  private boolean isAskedForValues;
  private boolean hasRoom = true;
  private boolean areKeysDue;

  /// Whether a write of the keys has found no room, and the next attempt is not due yet.
  private boolean keysAwaitRetry;

  private boolean isRetryScheduled;
  private boolean isPaused;

  /// Whether the present command may work with huge keys.
  private boolean hasTurn;

  /// Set on the node's thread, also while a command runs.
  private volatile boolean isClosed;

  ChangedPages(
      StoredChangeLog log,
      PageWriter values,
      KeyFiles keyFiles,
      StateFiles files,
      PageMemory memory) {
    this.log = log;
    this.values = values;
    this.keyFiles = keyFiles;
    this.files = files;
    this.memory = memory;
    this.account = memory.changed().part();
  }

  /// Charges the account with the present pages. To be called after each command.
  void report(KeyTree present) {
    keys = present;
    if (snapshotBytes > 0 && !files.isTakingSnapshot()) {
      snapshotBytes = 0;
    }
    long bytes = bytes(present);
    if ((bytes > 0) != (reportedBytes > 0)) {
      memory.setHolder(this, bytes > 0);
    }
    reportedBytes = bytes;
    account.set(bytes);
    reportValues(isClosed ? 0 : log.unwrittenBytes());
  }

  private void reportValues(long bytes) {
    memory.valuesChanged(bytes - valueBytes);
    valueBytes = bytes;
  }

  long valueBytes() {
    return valueBytes;
  }

  private long bytes(KeyTree present) {
    return present.unwrittenMemory() + Math.max(log.unwrittenBytes(), snapshotBytes);
  }

  long reportedBytes() {
    return reportedBytes;
  }

  /// A snapshot begins, and holds the values that are in no file yet.
  void snapshotBegins() {
    snapshotBytes = log.unwrittenBytes();
  }

  /// See [io.quorate.kv.mvcc.ChangeLog#room]. Pages count before they are charged, because a
  /// compaction takes many steps between two reports. Written pages count until the next report.
  long room() {
    KeyTree present = keys;
    long charged = account.bytes();
    long uncharged = present == null ? 0 : Math.max(0, bytes(present) - charged);
    return memory.room(charged) - uncharged;
  }

  /// Begins to write the pages, after the command that may be running.
  void writeSoon() {
    if (isAskedToWrite) {
      return;
    }
    isAskedToWrite = true;
    files.background(
        () -> true,
        _ -> {
          isAskedToWrite = false;
          KeyTree present = keys;
          if (present != null && !log.isClosed()) {
            areKeysDue |= present.unwrittenMemory() > log.unwrittenBytes() / 2;
            requestDueKeys();
            log.flush();
          }
        });
  }

  /// As [#writeSoon], but only the values. Many keyspaces are asked at once, so they take turns.
  void writeValuesSoon() {
    if (!isAskedForValues) {
      isAskedForValues = true;
      files.writeInTurn(
          () -> true,
          _ -> {
            isAskedForValues = false;
            if (!log.isClosed()) {
              log.flush();
            }
          });
    }
  }

  /// The snapshot of a store without files writes no keys, so the first values have to precede it.
  private void requestDueKeys() {
    if (areKeysDue && log.hasFiles()) {
      areKeysDue = false;
      keyFiles.request();
    }
  }

  // ---- within a command

  /// See [io.quorate.kv.mvcc.ChangeLog#makeRoom].
  void makeRoom(KeyTree present, boolean isViewHeld) {
    long bytes = bytes(present);
    account.set(bytes);
    if (isClosed) {
      files.pause(() -> true); // ends the command, whose pages no account counts
    } else if (room() <= 0 || isViewHeld) {
      long enough = isViewHeld ? 0 : bytes / 2;
      files.pause(() -> {
        isPaused = !writeUntil(enough, present);
        return !isPaused;
      });
    }
  }

  /// See [HugeKeyTurns]. A write that completes makes the node look at a paused command again.
  void awaitTurn() {
    if (!hasTurn) {
      Runnable wakeUp = () -> files.write(() -> true, _ -> {});
      files.pause(() -> isClosed || memory.turns().tryTake(this, wakeUp));
      hasTurn = true;
    }
  }

  void endTurn() {
    if (hasTurn) {
      hasTurn = false;
      files.pause(() -> {
        memory.turns().leave(this);
        return true;
      });
    }
  }

  /// Called on the node's thread during a pause. Returns whether the command can continue.
  private boolean writeUntil(long enough, KeyTree present) {
    maintain(present);
    if (isWritingKeys) {
      return false;
    }
    if (reportedBytes == 0 || (reportedBytes <= enough && room() > 0)) {
      return true;
    }
    log.flush();
    if (values.hasFailed()) {
      retryLater(); // even if the account has room
    }
    if (present.unwrittenMemory() > 0 && !keysAwaitRetry && !files.isTakingSnapshot()) {
      writeKeys(present.checkpoint(), log.lastRevision());
    }
    return false;
  }

  /// A snapshot follows the command, so that a start need not replay it.
  private void writeKeys(Checkpoint checkpoint, long revision) {
    isWritingKeys = true;
    files.write(
        () -> hasWritten(checkpoint, revision),
        isWritten -> {
          isWritingKeys = false;
          keysAwaitRetry = !isWritten;
          if (isWritten) {
            files.requestSnapshot();
          }
        });
  }

  private boolean hasWritten(Checkpoint checkpoint, long revision) throws IOException {
    try {
      var _ = keyFiles.write(checkpoint, revision, Kind.BLOCKING_CHECKPOINT);
      return true;
    } catch (DiskFullException _) {
      return false;
    }
  }

  // ---- between commands, and during a pause

  /// Frees what was written, and notices a full disk.
  void maintain(KeyTree present) {
    report(present);
    memory.reclaim();
    if (memory.areWritesBehind()) {
      files.beginWaitingWrites();
    }
    requestDueKeys();
    log.releaseUnneeded();
    boolean hadRoom = hasRoom;
    hasRoom = room() > 0;
    if (hadRoom && !hasRoom) {
      writeSoon(); // a compaction waits for that, and may be all that happens in this keyspace
    }
    boolean hasFailed = values.hasFailed() || keyFiles.hasFailed();
    if (!hasFailed || !(keysAwaitRetry || room() <= 0 || memory.isHalfFull())) {
      files.setDiskFull(false);
    } else {
      files.setDiskFull(true);
      retryLater();
    }
  }

  private void retryLater() {
    if (!isRetryScheduled) {
      isRetryScheduled = true;
      files.retryLater(() -> {
        isRetryScheduled = false;
        keysAwaitRetry = false;
        values.retry();
        if (keyFiles.hasFailed() && !isPaused) {
          files.requestSnapshot();
        }
      });
    }
  }

  /// The keyspace was dropped, or another state has replaced this one.
  void close() {
    isClosed = true;
    memory.setHolder(this, false);
    memory.turns().leave(this);
    reportValues(0);
    account.close();
    keys = null;
  }

  /// From any thread.
  boolean isClosed() {
    return isClosed;
  }
}
