package io.quorate.runtime.log;

import io.quorate.memory.Account;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.Share;

/// Divides the account [Share#LOG] of a node.
///
/// | use | limit | beyond it |
/// | --- | --- | --- |
/// | entries that are committed and not applied | the account | their replica [takes no more][#isFullFor] |
/// | the cache: applied entries that a follower has not acknowledged | a quarter, and 8 MiB | they are evicted |
/// | indexes of the entries on the disk | a quarter | logs drop old entries that snapshots cover |
///
/// Owned by the node's thread.
public final class EntryMemory {
  private static final long CACHE_BYTES_MAX = 8 << 20;

  /// Unapplied entries below this fraction of the account are not the cause of its shortage.
  private static final int LITTLE = 16;

  private final Account account;
  private final Account indexes;
  private final long quarter;

  EntryMemory(MemoryAccounts memory) {
    this.account = memory.of(Share.LOG);
    this.indexes = account.part();
    this.quarter = account.bytesMax() / 4;
  }

  /// An empty part of the account for the entries of a new replica.
  public Account newGroupPart() {
    return account.part();
  }

  /// Whether no replica has to wait.
  public boolean hasRoom() {
    return account.room() > quarter;
  }

  /// Whether a replica must take no more entries or commands. The last quarter is for those with
  /// little to apply, so that a group that cannot apply does not stop the others. One that has
  /// applied everything always takes more.
  public boolean isFullFor(long unappliedBytes) {
    boolean isLittle = unappliedBytes < account.bytesMax() / LITTLE;
    return unappliedBytes > 0 && account.room() <= (isLittle ? 0 : quarter);
  }

  /// The cache gives way to entries that wait to be applied.
  public boolean isCacheFull() {
    return account.bytes() - indexes.bytes() > Math.min(CACHE_BYTES_MAX, quarter);
  }

  public void indexChanged(long bytes) {
    indexes.add(bytes);
  }

  public boolean areIndexesTooLarge() {
    return indexes.bytes() > quarter;
  }
}
