package io.quorate.server.service.backup;

import io.quorate.kv.state.KvSnapshot;
import io.quorate.kv.state.KvStore;
import io.quorate.protocol.Content;
import io.quorate.runtime.Consistency;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.request.ReadOptions;
import io.quorate.transaction.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A part of a cut at this member's replica.
final class LocalPart implements CutPart {
  /// @param store is another object after the replica has loaded the state of another member
  private record Taken(KvSnapshot keys, KvStore store, long prepares) {}

  private final Keyspace keyspace;
  private final Scheduler scheduler;
  private final BackupRead read;

  /// Owned by the node's thread.
  private final List<Runnable> reservationEnds = new ArrayList<>();

  private volatile @Nullable Taken taken;

  LocalPart(Keyspace keyspace, Scheduler scheduler, KeyspaceBackup.Client client) {
    this.keyspace = keyspace;
    this.scheduler = scheduler;
    this.read = new BackupRead(client);
  }

  @Override
  public CompletableFuture<?> read() {
    scheduler.execute(() -> reservationEnds.add(keyspace.requests().reserveAll()));
    return BackupSource.<Boolean>ask((reply, done) ->
        keyspace
            .requests()
            .read(ReadOptions.NONE, BackupSource.ALL_KEYS, false, this::take, reply, done));
  }

  private boolean take(KvStore store) {
    read.begin(keyspace, store);
    taken = new Taken(store.snapshot(), store, store.prepares());
    return true;
  }

  @Override
  public CompletableFuture<Boolean> isUnchanged() {
    Taken before = Objects.requireNonNull(taken);
    return BackupSource.ask((reply, done) ->
        keyspace
            .requests()
            .read(
                Consistency.LINEARIZABLE,
                store -> store.equals(before.store) && store.prepares() == before.prepares,
                reply,
                done));
  }

  @Override
  public void admitTransactions() {
    scheduler.execute(() -> {
      reservationEnds.forEach(Runnable::run);
      reservationEnds.clear();
    });
  }

  @Override
  public Content content() {
    return Content.of(Objects.requireNonNull(taken).keys, read::requireWanted);
  }

  @Override
  public void requireWanted() {
    read.requireWanted();
  }

  @Override
  public void close() {
    read.close();
    taken = null;
    admitTransactions();
  }
}
