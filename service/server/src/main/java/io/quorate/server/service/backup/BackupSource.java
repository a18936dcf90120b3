package io.quorate.server.service.backup;

import io.grpc.StatusRuntimeException;
import io.quorate.bytes.Bytes;
import io.quorate.kv.KvOperation;
import io.quorate.kv.state.KvSnapshot;
import io.quorate.kv.state.KvStore;
import io.quorate.runtime.Consistency;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.call.auth.AuthStore;
import io.quorate.server.cluster.AuthState;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.request.ReadOptions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the [BackupContent] from the groups of a cluster, and waits for the answers.
final class BackupSource {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSource.class);
  private static final Bytes ZERO = Bytes.wrap(new byte[1]);
  static final KvOperation.Range ALL_KEYS = new KvOperation.Range(ZERO, ZERO);

  private final AuthStore users;

  BackupSource(AuthStore users) {
    this.users = users;
  }

  /// Returns the state of the cluster, or that of this server if no leader answers. So there is a
  /// backup even if the cluster has lost its majority.
  ///
  /// @param name of the keyspace
  /// @param read the keys stay as they are until this is closed
  /// @throws StatusRuntimeException if nothing can be read, or the client has gone
  BackupContent read(String name, Keyspace keyspace, BackupRead read) {
    if (keyspace.status().engine().leader().isPresent()) {
      try {
        return BackupContent.read(new Cluster(keyspace, read));
      } catch (StatusRuntimeException e) {
        read.requireWanted();
        LOG.info("no leader answers for a backup: {}", e.getStatus().getDescription());
      }
    }
    BackupContent content =
        await(
            read,
            (reply, done) ->
                keyspace
                    .requests()
                    .read(
                        Consistency.SERIALIZABLE,
                        store -> ownState(keys(keyspace, store, read)),
                        reply,
                        done));
    LOG.warn(
        "without a leader, the backup of keyspace {} has the state of this member, revision {},"
            + " which may be behind",
        name,
        content.keys().revision());
    return content;
  }

  BackupContent ownState(KvSnapshot keys) {
    return new BackupContent(keys, users.latest().state(), true);
  }

  /// Reads from the leaders.
  private final class Cluster implements BackupContent.Source {
    private final Keyspace keyspace;
    private final BackupRead read;

    Cluster(Keyspace keyspace, BackupRead read) {
      this.keyspace = keyspace;
      this.read = read;
    }

    @Override
    public AuthState knownUsers() {
      return users.latest().state();
    }

    @Override
    public AuthState users() {
      return await(
          read,
          (reply, done) ->
              users.refresh(
                  outcome -> reply.continueRead(outcome, latest -> done.accept(latest.state()))));
    }

    /// Also waits for transactions that are committed but have not yet written their keys.
    @Override
    public KvSnapshot keys() {
      return await(
          read,
          (reply, done) ->
              keyspace
                  .requests()
                  .read(
                      ReadOptions.NONE,
                      ALL_KEYS,
                      false,
                      store -> BackupSource.keys(keyspace, store, read),
                      reply,
                      done));
    }
  }

  private static KvSnapshot keys(Keyspace keyspace, KvStore store, BackupRead read) {
    read.begin(keyspace, store);
    return store.snapshot();
  }

  /// Waits for a read.
  private static <A> A await(BackupRead backup, BiConsumer<OpenCall, Consumer<A>> query) {
    try {
      return await(ask(query));
    } finally {
      backup.requireWanted();
    }
  }

  /// @param query passes an error to its first argument, and the result to the second one
  static <A> CompletableFuture<A> ask(BiConsumer<OpenCall, Consumer<A>> query) {
    CompletableFuture<A> result = new CompletableFuture<>();
    query.accept(
        status -> result.completeExceptionally(status.asRuntimeException()), result::complete);
    return result;
  }

  static <A> A await(CompletableFuture<A> result) {
    try {
      return result.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
