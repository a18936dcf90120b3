package io.quorate.workloads.testbed;

import io.grpc.Metadata;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.CommitResponse;
import io.quorate.api.transaction.Part;
import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.Outcome;
import io.quorate.client.Transactions;
import io.quorate.workloads.HistoryWriter;
import io.quorate.workloads.testbed.SharedKeys.Access;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/// A client of [SharedKeys] that reads keys and then mostly writes them, in one transaction.
final class KeyTransactions implements Wiretap {
  /// In this time keyspaces may change, or a new cluster may reach the revision of a read.
  private static final int COMMIT_DELAY_MILLIS_MAX = 1000;

  private static final int POLL_MILLIS_MAX = 40;

  private record Key(String keyspace, String name) {}

  /// The cluster and the group that have served a read.
  private record Source(int generation, long group, boolean namesHistory) {}

  private final SharedKeys workload;
  private final Testbed testbed;
  private final Map<String, Source> lastSourceByKeyspace = new HashMap<>();

  /// Clients of the first releases do not ask for the histories of keyspaces.
  private boolean asksForHistories;

  private boolean isLastResponseOfRead;

  // Of the last attempt.
  private final List<Source> sources = new ArrayList<>();
  private final List<Access> accesses = new ArrayList<>();
  private HistoryWriter.DeferredCall commitCall;
  private int commitGeneration;

  KeyTransactions(SharedKeys workload) {
    this.workload = workload;
    this.testbed = workload.testbed;
    this.commitCall = workload.deferCall();
  }

  /// Uses two keys, of one or two keyspaces.
  void commitSoon() {
    List<Key> keys =
        Stream.generate(() -> new Key(workload.anyKeyspace(), workload.anyKey()))
            .limit(2)
            .distinct()
            .toList();
    run(keys, !workload.oneIn(4), () -> delayOneIn(3));
  }

  /// Drops the keyspace and creates it again between the read and the commit.
  void commitInNextKeyspace() {
    replaceKeyspace(); // so the next keyspace has reached the revision of the read
    commitAfter(KeyspaceChurn.KEYSPACE, this::replaceKeyspace);
    workload.pauseUpTo(COMMIT_DELAY_MILLIS_MAX);
  }

  /// Waits between the read and the commit until the cluster is wiped or restored.
  void commitInNextCluster() {
    commitAfter(TestbedWorkload.DEFAULT_KEYSPACE, this::awaitNextCluster);
  }

  /// The key is absent before and after the replacement, so the validation of the read does not
  /// abort the transaction. Only the first attempt is late. A second transaction reads the key.
  private void commitAfter(String keyspace, Runnable replacement) {
    List<Key> key = List.of(new Key(keyspace, "late-" + workload.newValue()));
    AtomicBoolean isFirstAttempt = new AtomicBoolean(true);
    run(
        key,
        true,
        () -> {
          if (isFirstAttempt.getAndSet(false)) {
            replacement.run();
          }
        });
    run(key, false, () -> {});
  }

  private void replaceKeyspace() {
    if (!testbed.haveFaultsEnded()) {
      workload.sendDirectly("drops", client -> client.dropKeyspace(KeyspaceChurn.KEYSPACE));
    }
    if (!testbed.haveFaultsEnded()) {
      workload.sendDirectly("creations", client -> client.createKeyspace(KeyspaceChurn.KEYSPACE));
    }
  }

  private void awaitNextCluster() {
    int generation = testbed.generation();
    while (testbed.generation() == generation && !testbed.haveFaultsEnded()) {
      workload.pauseUpTo(POLL_MILLIS_MAX);
    }
    delayOneIn(2);
  }

  private void delayOneIn(int commits) {
    if (workload.oneIn(commits)) {
      workload.pauseUpTo(COMMIT_DELAY_MILLIS_MAX);
    }
  }

  /// @param beforeCommit runs after the reads of each attempt
  private void run(List<Key> keys, boolean writes, Runnable beforeCommit) {
    asksForHistories = workload.random.nextBoolean();
    try (Transactions transactions =
        testbed.tapped(this).transactions(workload.shuffledNodes(), TestbedWorkload.TIMEOUT)) {
      recordEnd(
          transactions.run(attempt -> {
            sources.clear();
            accesses.clear();
            keys.forEach(key -> access(attempt, key, writes));
            beforeCommit.run();
            commitCall = workload.deferCall();
            commitGeneration = testbed.generation();
            return true;
          }));
    }
  }

  private void access(Transactions.Attempt attempt, Key key, boolean writes) {
    Optional<String> found = attempt.get(key.keyspace, Bytes.utf8(key.name)).map(Bytes::toUtf8);
    found.ifPresent(workload::noteRead);
    Source source = Objects.requireNonNull(lastSourceByKeyspace.get(key.keyspace));
    sources.add(source);
    accesses.add(new Access(false, source.group, key.name, found.orElse(null)));
    if (writes) {
      String value = workload.newValue();
      accesses.add(new Access(true, source.group, key.name, value));
      attempt.put(key.keyspace, Bytes.utf8(key.name), Bytes.utf8(value));
    }
  }

  private void recordEnd(Outcome<Boolean> outcome) {
    workload.count("transactions", outcome);
    for (Source source : sources) {
      if (source.generation != commitGeneration) {
        testbed.require(
            "TransactionsStayInTheirCluster",
            !(source.namesHistory && outcome instanceof Outcome.Done),
            "a transaction has read in a cluster that was replaced since, and is committed: %s",
            accesses);
        accesses.removeIf(access -> !access.isWrite());
      }
    }
    workload.recordEnd(commitCall, commitGeneration, accesses, outcome);
  }

  @Override
  public void begins(Metadata headers) {
    if (!asksForHistories) {
      headers.discardAll(HISTORY);
    }
  }

  @Override
  public void sends(Endpoint server, Object request) {
    if (request instanceof CommitRequest commit) {
      commitGeneration = testbed.generation();
      if (commit.getPartsCount() > 1 && accesses.stream().anyMatch(Access::isWrite)) {
        testbed.commitBegins(server);
      }
    }
  }

  @Override
  public void served(String keyspace, Metadata trailers) {
    if (isLastResponseOfRead) {
      String history = trailers.get(HISTORY);
      boolean namesHistory = history != null && !history.equals("0");
      lastSourceByKeyspace.put(
          keyspace, new Source(testbed.generation(), Wiretap.group(trailers), namesHistory));
    }
  }

  /// After its cluster was wiped, a transaction without histories is only sure to be aborted if the
  /// new cluster has not reached the revisions of its reads.
  @Override
  public void answered(Object request, Object response) {
    isLastResponseOfRead = response instanceof RangeResponse;
    if (request instanceof CommitRequest commit && response instanceof CommitResponse committed) {
      for (Part part : commit.getPartsList()) {
        long revision = committed.getRevisionsOrDefault(part.getKeyspace(), Long.MAX_VALUE);
        testbed.require(
            "TransactionsReadWhatExists",
            part.getSeenList().stream().allMatch(seen -> seen.getRevision() < revision),
            "a transaction has read a later revision of %s than its own, %d",
            part.getKeyspace(),
            revision);
      }
    }
  }
}
