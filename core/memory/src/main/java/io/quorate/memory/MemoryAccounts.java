package io.quorate.memory;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/// The accounts of one node: one for each [Share] of a [MemoryTable]. Thread-safe.
public final class MemoryAccounts {
  private final Map<Share, Account> accounts = new EnumMap<>(Share.class);

  public MemoryAccounts(MemoryTable table) {
    for (Share share : Share.values()) {
      accounts.put(share, new Account(table.bytes(share)));
    }
  }

  public Account of(Share share) {
    return Objects.requireNonNull(accounts.get(share));
  }
}
