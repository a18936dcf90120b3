package io.quorate.runtime.log;

import io.quorate.memory.Account;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.Share;
import java.util.function.BooleanSupplier;

/// Keeps the [entries that replicas hold][io.quorate.runtime.group.HeldEntries] within the account
/// [Share#LOG].
///
/// | entries | when the account is full |
/// | --- | --- |
/// | applied | the groups that hold most take a snapshot and keep no entries |
/// | committed, and not applied yet | their replica [takes no more][#isFullFor] |
///
/// The account is overdrawn while these snapshots are written, and by up to twice its size while a
/// member fetches a snapshot: that member needs the entries that follow. The caches and the views
/// lend the memory: each of their accounts is charged half of the overdraft.
///
/// Owned by the node's thread.
public final class EntryMemory {
  /// The greatest overdraft, in multiples of the account's size.
  private static final int OVERDRAFT_MAX = 2;

  /// From this overdraft on, replicas wait for queued snapshots. It is above [#OVERDRAFT_MAX],
  /// where snapshots only begin while a member fetches one. Otherwise followers would refuse
  /// entries at once, fall behind, and cause the next fetch.
  private static final int OVERDRAFT_WHILE_QUEUED = OVERDRAFT_MAX + 1;

  /// Less than this fraction of the account is little: too little growth for another check, and too
  /// few unapplied entries to be the cause of a full account.
  private static final int LITTLE = 16;

  private final BooleanSupplier isAnyFetched;
  private final BooleanSupplier areSnapshotsQueued;
  private final Account account;
  private final Account loanOfCaches;
  private final Account loanOfViews;

  /// The bytes that were committed or applied since the last check.
  private long changedBytes;

  /// @param isAnyFetched whether a member fetches a snapshot of any group of the node
  /// @param areSnapshotsQueued whether a group waits for its turn to take a snapshot
  public EntryMemory(
      MemoryAccounts memory, BooleanSupplier isAnyFetched, BooleanSupplier areSnapshotsQueued) {
    this.areSnapshotsQueued = areSnapshotsQueued;
    this.isAnyFetched = isAnyFetched;
    this.account = memory.of(Share.LOG);
    this.loanOfCaches = memory.of(Share.CACHES).part();
    this.loanOfViews = memory.of(Share.VIEWS).part();
  }

  /// An empty part of the account for the entries of a new replica.
  public Account newGroupPart() {
    return account.part();
  }

  public boolean hasRoom() {
    return account.room() > 0;
  }

  /// Entries that take this much memory were committed, or applied.
  public void changed(long bytes) {
    changedBytes += bytes;
  }

  /// Whether a replica must take no more entries or commands. One with little to apply may use the
  /// overdraft, so that a group that cannot apply does not stop the others.
  ///
  /// One that has applied all its entries takes more even beyond the overdraft: they may be needed
  /// to free space for a snapshot. But it waits for snapshots that are queued. Many groups can fill
  /// their logs faster than they take turns to replace them.
  public boolean isFullFor(long unappliedBytes) {
    if (hasRoom()) {
      return false;
    }
    if (unappliedBytes == 0) {
      return isOverdrawnBy(OVERDRAFT_WHILE_QUEUED) && areSnapshotsQueued.getAsBoolean();
    }
    boolean mayOverdraw =
        unappliedBytes < account.bytesMax() / LITTLE || isAnyFetched.getAsBoolean();
    return !mayOverdraw || isOverdrawnBy(OVERDRAFT_MAX);
  }

  private boolean isOverdrawnBy(int multiple) {
    return -account.room() / multiple >= account.bytesMax();
  }

  /// Charges the overdraft to the accounts that lend it.
  ///
  /// @return whether the node has to compare its applied entries with [#appliedBytesMax]
  public boolean run() {
    long overdraft = Math.max(0, -account.room());
    long loan = Math.min(overdraft / 2, account.bytesMax());
    loanOfCaches.set(loan);
    loanOfViews.set(loan);
    if (overdraft == 0 || changedBytes <= account.bytesMax() / LITTLE) {
      return false;
    }
    changedBytes = 0;
    return true;
  }

  /// The memory that the applied entries of all groups may take: what the unapplied ones leave, and
  /// at least a quarter of the limit. Otherwise a group that cannot apply would cause one snapshot
  /// after the other in all groups.
  public long appliedBytesMax(long unappliedBytes) {
    long limit = account.bytesMax() * (isAnyFetched.getAsBoolean() ? 1 + OVERDRAFT_MAX : 1);
    return Math.max(limit - unappliedBytes, limit / 4);
  }
}
