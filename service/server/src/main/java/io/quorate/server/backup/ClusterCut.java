package io.quorate.server.backup;

import io.grpc.Status;
import io.quorate.kv.state.KvSnapshot;
import io.quorate.kv.state.KvStore;
import io.quorate.runtime.Consistency;
import io.quorate.server.auth.AuthState;
import io.quorate.server.auth.AuthStore;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.keyspace.request.ReadOptions;
import io.quorate.server.rpc.OpenCall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/// The states of all keyspaces, such that each transaction is in all of them or in none.
///
/// Each keyspace is read linearizably, at a moment without locks. After the last of these reads,
/// each is asked whether it has prepared a transaction since. Suppose that a transaction is in one
/// state and missing in another. It was decided before the first of them was read, so the other
/// keyspace had prepared it before it is asked, and after its own state, which had no locks. So the
/// answer shows it, and everything is read again.
///
/// New transactions wait meanwhile, so that a second attempt usually succeeds. Other writes go on.
final class ClusterCut implements AutoCloseable {
  private static final int ATTEMPTS_MAX = 20;

  /// The state of one keyspace, which stays as it is until `read` is closed.
  record Part(KeyspaceEntry entry, KvSnapshot keys, BackupRead read) {}

  /// What changes when a keyspace prepares a transaction, or loads the state of another member.
  private record Prepares(KvStore store, long count) {
    static Prepares of(KvStore store) {
      return new Prepares(store, store.prepares());
    }
  }

  private record Taken(Part part, Prepares prepares) {}

  /// Passes an error to `reply`, or the answer to `done`.
  private interface Question<A> {
    void ask(Keyspace keyspace, OpenCall reply, Consumer<A> done);
  }

  private final HostedKeyspaces keyspaces;
  private final AuthStore auth;
  private final KeyspaceBackup.Client client;
  private final List<BackupRead> reads = new ArrayList<>();
  private List<Part> parts = List.of();
  private AuthState users;

  ClusterCut(HostedKeyspaces keyspaces, AuthStore auth, KeyspaceBackup.Client client) {
    this.keyspaces = keyspaces;
    this.auth = auth;
    this.client = client;
    this.users = auth.latest().state();
  }

  /// The default keyspace first.
  List<Part> parts() {
    return parts;
  }

  AuthState users() {
    return users;
  }

  /// @throws io.grpc.StatusRuntimeException if a group has no leader, or the client has gone
  void take() {
    List<Runnable> releases = new ArrayList<>();
    try {
      for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        List<Keyspace> all = keyspaces.all();
        releases.addAll(askAll(all, ClusterCut::reserve));
        if (attempt(all)) {
          return;
        }
        close();
      }
    } finally {
      releases.forEach(Runnable::run);
    }
    throw Status.ABORTED
        .withDescription(
            "quorate: transactions, keyspaces or users have changed during each attempt to make a backup; try again")
        .asRuntimeException();
  }

  private static void reserve(Keyspace keyspace, OpenCall reply, Consumer<Runnable> done) {
    onNodeThread(
        keyspace,
        reply,
        () -> {
          Runnable end = keyspace.requests().reserveAll();
          done.accept(() -> onNodeThread(keyspace, _ -> {}, end));
        });
  }

  private static void onNodeThread(Keyspace keyspace, OpenCall reply, Runnable action) {
    keyspace.requests().read(Consistency.SERIALIZABLE, _ -> true, reply, _ -> action.run());
  }

  private boolean attempt(List<Keyspace> all) {
    List<Taken> taken = askAll(all, this::read);
    List<Prepares> after =
        askAll(
            all,
            (keyspace, reply, done) ->
                keyspace.requests().read(Consistency.LINEARIZABLE, Prepares::of, reply, done));
    AuthState before = users;
    users =
        BackupSource.await(
            BackupSource.ask((reply, done) ->
                auth.refresh(outcome ->
                    reply.continueRead(outcome, latest -> done.accept(latest.state())))));
    BackupSource.await(
        BackupSource.<Boolean>ask((reply, done) ->
            keyspaces.refresh(outcome -> reply.continueRead(outcome, _ -> done.accept(true)))));
    parts = taken.stream().map(Taken::part).toList();
    return after.equals(taken.stream().map(Taken::prepares).toList())
        && users.equals(before)
        && keyspaces.all().equals(all);
  }

  private void read(Keyspace keyspace, OpenCall reply, Consumer<Taken> done) {
    BackupRead read = new BackupRead(client);
    reads.add(read);
    Function<KvStore, Taken> question =
        store -> {
          read.begin(keyspace, store);
          return new Taken(new Part(keyspace.entry(), store.snapshot(), read), Prepares.of(store));
        };
    keyspace
        .requests()
        .read(ReadOptions.current(), BackupSource.ALL_KEYS, false, question, reply, done);
  }

  /// Asks all keyspaces at once, and waits for their answers.
  private <A> List<A> askAll(List<Keyspace> all, Question<A> question) {
    client.requireWanted();
    List<CompletableFuture<A>> answers =
        all.stream()
            .map(keyspace ->
                BackupSource.<A>ask((reply, done) -> question.ask(keyspace, reply, done)))
            .toList();
    return answers.stream().map(BackupSource::await).toList();
  }

  @Override
  public void close() {
    reads.forEach(BackupRead::close);
    reads.clear();
  }
}
