package io.quorate.kv.state;

import io.quorate.kv.Lease;
import java.util.Optional;

/// A lease without keys that keeps all other leases from expiring, in the target of a move. Their
/// clients still renew them at the source, and an expiry would take a revision that the source uses
/// for another change.
///
/// Its id names a revision. It holds only while the store has that revision and no later lease, so
/// the first client that writes ends it. As an ordinary lease it is replicated and durable, and has
/// no effect in etcd and in earlier releases.
public final class LeaseHold {
  /// Longer than kube-apiserver keeps the history that a move needs, which is ten minutes at most.
  public static final long SECONDS = 900;

  /// "hold" in ASCII.
  private static final long FIRST_ID = 0x686f6c64_00000000L;

  private LeaseHold() {}

  /// The id of the lease that holds a store at this revision.
  public static long id(long revision) {
    return FIRST_ID ^ revision;
  }

  /// The lease that holds the store now.
  public static Optional<Lease> in(KvStore store) {
    return store
        .lease(id(store.revision()))
        .filter(lease -> lease.ttl() == SECONDS && store.leasesAfter(lease.number()).isEmpty());
  }
}
