package io.quorate.server.service.backup;

import io.quorate.kv.HistoryEntry;
import io.quorate.kv.KeyDigest;
import io.quorate.kv.Lease;
import io.quorate.kv.state.KvSnapshot;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// One keyspace in a [ClusterCut], at one of its replicas. The methods are called in their order
/// here, each after the answer of the one before; [#read] and [#isUnchanged] may be repeated.
/// Futures fail with a [io.grpc.StatusRuntimeException].
interface CutPart extends AutoCloseable {
  /// The keys of one moment. They can be read once, until the part is closed.
  ///
  /// @param digest that of the history, from the tree of keys; empty from a member before release
  ///   0.7
  record Content(
      long revision,
      long compactRevision,
      List<Lease> leases,
      Optional<KeyDigest> digest,
      Iterator<HistoryEntry> history) {
    /// @param goesOn may end the read of the tree with an exception
    static Content of(KvSnapshot keys, Runnable goesOn) {
      return new Content(
          keys.revision(),
          keys.compactRevision(),
          keys.leases(),
          Optional.of(keys.historyDigest(goesOn)),
          keys.history());
    }
  }

  /// Lets new transactions wait for some seconds, and reads linearizably at a moment without locks.
  CompletableFuture<?> read();

  /// Whether the keyspace has prepared no transaction since [#read]. Linearizable.
  CompletableFuture<Boolean> isUnchanged();

  void admitTransactions();

  /// What [#read] has found. May block.
  Content content();

  /// Throws if the client has gone, or the content is no longer kept.
  void requireWanted();

  @Override
  void close();
}
