package io.quorate.server.keyspace;

import io.quorate.memory.Account;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.Share;
import io.quorate.store.PageMemory;
import io.quorate.store.StoreOptions;

/// What all keyspaces of a server share.
///
/// @param files the sizes of each keyspace's files
public record KeyspaceMemory(MemoryAccounts accounts, PageMemory pages, StoreOptions files) {
  public KeyspaceMemory(MemoryAccounts accounts, StoreOptions files) {
    this(accounts, new PageMemory(accounts), files);
  }

  public Account resident() {
    return accounts.of(Share.RESIDENT);
  }
}
