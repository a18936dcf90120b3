package io.quorate.server.keyspace;

/// The `raft_term` in the responses of a keyspace. Clients such as Patroni refuse a response whose
/// term is below one that they have seen with the same cluster id.
///
/// A keyspace's epoch begins again when it is restored, or dropped and created, and may fall back
/// in a recovery. Each of these makes its revision jump by a billion. So the term grows with the
/// revision, too, and all replicas agree on it without any further state.
public final class ClientTerm {
  private static final long REVISIONS_PER_STEP = 100_000_000;

  /// A jump outweighs nearly a million elections.
  private static final long TERMS_PER_STEP = 100_000;

  private ClientTerm() {}

  public static long of(long epoch, long revision) {
    return epoch + revision / REVISIONS_PER_STEP * TERMS_PER_STEP;
  }
}
