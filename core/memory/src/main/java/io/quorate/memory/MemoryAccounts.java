package io.quorate.memory;

import java.util.Arrays;
import java.util.List;

/// The accounts of one node: one for each [Share] of a [MemoryTable]. Thread-safe.
public final class MemoryAccounts {
  private final List<Account> accounts;

  public MemoryAccounts(MemoryTable table) {
    accounts = Arrays.stream(Share.values()).map(share -> new Account(table.bytes(share))).toList();
  }

  public Account of(Share share) {
    return accounts.get(share.ordinal());
  }
}
