package io.quorate.simulator.server;

import io.quorate.simulator.server.inprocess.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/// Commits a transaction after the keyspace that it has read was replaced. Its key is absent in
/// both keyspaces, so the validation of the read does not abort it.
final class LateTransactionClient extends TransactionClient {
  private static final Duration POLL = Duration.ofMillis(20);

  /// In this time a new cluster may reach the revision of the read.
  private static final int CATCH_UP_MILLIS_MAX = 1000;

  /// What is replaced between the read and the commit.
  enum Replaced {
    /// The client drops the keyspace and creates it again.
    KEYSPACE,
    /// The client waits until the cluster is wiped or restored.
    CLUSTER
  }

  private final Replaced replaced;

  LateTransactionClient(ServerWorld world, Replaced replaced) {
    super(world);
    this.replaced = replaced;
  }

  @Override
  void step() {
    switch (replaced) {
      case KEYSPACE -> {
        replaceKeyspace(); // so the next one has reached the revision of the read
        commitAfter(CHANGING, this::replaceKeyspace);
        sometimesPause(1, CATCH_UP_MILLIS_MAX);
      }
      case CLUSTER -> commitAfter("default", this::awaitNextCluster);
    }
  }

  /// Only the first attempt is late. Another transaction then reads what the commit has left.
  private void commitAfter(String keyspace, Runnable replacement) {
    Set<List<String>> key = Set.of(List.of(keyspace, "late-" + world.newValue()));
    AtomicBoolean isFirst = new AtomicBoolean(true);
    run(
        key,
        true,
        () -> {
          if (isFirst.getAndSet(false)) {
            replacement.run();
          }
        });
    run(key, false, () -> {});
  }

  private void replaceKeyspace() {
    call(Request.dropKeyspace(CHANGING));
    call(Request.createKeyspace(CHANGING, Optional.empty()));
  }

  private void call(Request<?> request) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    if (!isStopped() && world.ask(request, "default", _ -> ended.complete(null))) {
      process.join(ended);
    }
  }

  private void awaitNextCluster() {
    KeyspaceHistory first = world.history();
    while (world.history() == first && !isStopped()) {
      process.await(new CompletableFuture<>(), POLL.toNanos());
    }
    sometimesPause(2, CATCH_UP_MILLIS_MAX);
  }
}
