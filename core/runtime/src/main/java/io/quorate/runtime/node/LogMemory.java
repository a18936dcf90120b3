package io.quorate.runtime.node;

import io.quorate.memory.Account;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.Share;
import io.quorate.runtime.replica.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Keeps the [entries that replicas hold][io.quorate.runtime.replica.HeldEntries] within the
/// account [Share#LOG].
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
public final class LogMemory {
  /// The greatest overdraft, in multiples of the account's size.
  private static final int OVERDRAFT_MAX = 2;

  /// Less than this fraction of the account is little: too little growth for another check, and too
  /// few unapplied entries to be the cause of a full account.
  private static final int LITTLE = 16;

  private final Replicas replicas;
  private final Account account;
  private final Account loanOfCaches;
  private final Account loanOfViews;

  /// The bytes that were committed or applied since the last check.
  private long changedBytes;

  LogMemory(MemoryAccounts memory, Replicas replicas) {
    this.replicas = replicas;
    this.account = memory.of(Share.LOG);
    this.loanOfCaches = memory.of(Share.CACHES).part();
    this.loanOfViews = memory.of(Share.VIEWS).part();
  }

  /// Entries that take this much memory were committed, or applied.
  public void changed(long bytes) {
    changedBytes += bytes;
  }

  /// Whether a replica must take no more entries or commands. One that has applied all its entries
  /// always takes more: they may be needed to free space for a snapshot. One with little to apply
  /// may use the overdraft, so that a group that cannot apply does not stop the others.
  public boolean isFullFor(Replica<?, ?> replica) {
    if (account.room() > 0) {
      return false;
    }
    long unapplied = unappliedBytes(replica);
    boolean mayOverdraw = unapplied < account.bytesMax() / LITTLE || isAnyFetched();
    return unapplied > 0 && (!mayOverdraw || -account.room() / OVERDRAFT_MAX >= account.bytesMax());
  }

  /// @return whether a group was asked for a snapshot
  boolean run() {
    long overdraft = Math.max(0, -account.room());
    long loan = Math.min(overdraft / 2, account.bytesMax());
    loanOfCaches.set(loan);
    loanOfViews.set(loan);
    if (overdraft == 0 || changedBytes <= account.bytesMax() / LITTLE) {
      return false;
    }
    changedBytes = 0;
    return requestSnapshots();
  }

  /// Asks the groups with most applied entries for snapshots, if these entries take more than the
  /// unapplied ones leave. They get at least a quarter of the limit; otherwise a group that cannot
  /// apply would cause one snapshot after the other in all groups.
  private boolean requestSnapshots() {
    long limit = account.bytesMax() * (isAnyFetched() ? 1 + OVERDRAFT_MAX : 1);
    long unapplied = replicas.all().stream().mapToLong(LogMemory::unappliedBytes).sum();
    long allowed = Math.max(limit - unapplied, limit / 4);
    long applied = replicas.all().stream().mapToLong(LogMemory::replaceableBytes).sum();
    if (applied <= allowed) {
      return false;
    }
    List<Replica<?, ?>> largestFirst = new ArrayList<>(replicas.all());
    largestFirst.sort(Comparator.comparingLong(LogMemory::replaceableBytes).reversed());
    for (Replica<?, ?> replica : largestFirst) {
      if (applied <= allowed / 2) {
        break;
      }
      applied -= replaceableBytes(replica);
      replica.snapshots.shortenLog();
    }
    return true;
  }

  private boolean isAnyFetched() {
    return replicas.all().stream().anyMatch(replica -> replica.snapshots.isBeingFetched());
  }

  private static long unappliedBytes(Replica<?, ?> replica) {
    return replica.held.bytesAfter(replica.state.appliedIndex());
  }

  /// The memory of the applied entries that no snapshot under way will free.
  private static long replaceableBytes(Replica<?, ?> replica) {
    return replica.held.bytesAfter(replica.snapshots.indexBeingTaken()) - unappliedBytes(replica);
  }
}
