package io.quorate.server.keyspace.hosting;

import io.quorate.memory.Account;

/// The heap that replicas take whatever they store, and how many of them a server can hold.
///
/// Every heap holds [#ALWAYS] tenants. Further ones are charged to the account `resident`.
public final class ReplicaMemory {
  /// The limit of keyspaces up to release 0.6, whose clusters must go on with their heaps.
  public static final int ALWAYS = 1000;

  /// Of an idle replica, with its rows in the catalogue and in the reports of members.
  static final int REPLICA_BYTES = 32 << 10;

  private final Account account;

  ReplicaMemory(Account resident) {
    this.account = resident.part();
  }

  /// A server takes new tenants up to this number, which leaves a quarter of the account to their
  /// data.
  long tenantsMax() {
    return ALWAYS + account.bytesMax() / 4 * 3 / REPLICA_BYTES;
  }

  /// @throws IllegalStateException if they take more than the whole account
  void requireRoom(int tenants) {
    if (bytesOf(tenants) > account.bytesMax()) {
      throw new IllegalStateException(
          "the cluster places %,d keyspaces on this member, and its heap is enough for %,d; restart it with more memory: QUORATE_MEMORY=..."
              .formatted(tenants, tenantsMax()));
    }
  }

  void charge(int tenants) {
    account.set(bytesOf(tenants));
  }

  private static long bytesOf(int tenants) {
    return (long) Math.max(0, tenants - ALWAYS) * REPLICA_BYTES;
  }
}
