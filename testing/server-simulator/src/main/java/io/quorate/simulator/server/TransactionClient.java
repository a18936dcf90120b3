package io.quorate.simulator.server;

import io.grpc.Metadata;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.CommitResponse;
import io.quorate.api.transaction.Part;
import io.quorate.bytes.Bytes;
import io.quorate.client.Outcome;
import io.quorate.client.Transactions;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.server.KeyspaceHistory.Access;
import io.quorate.simulator.server.KeyspaceHistory.Cell;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// Reads two keys, of one or two keyspaces, and then mostly writes them, in one transaction.
class TransactionClient extends JavaClient {
  private static final Rule REACHED = new Rule("TransactionsReadWhatExists");
  private static final Rule SAME_CLUSTER = new Rule("TransactionsStayInTheirCluster");

  private static final int READS_ONLY = 4;

  /// One of this number of attempts is committed with a delay, so that keyspaces may have changed.
  private static final int DELAYED_COMMITS = 3;

  private static final int COMMIT_DELAY_MILLIS_MAX = 1000;

  /// The coordinator crashes in one of this number of commits to several keyspaces.
  private static final int CRASHES = 2;

  /// About the time of a commit without faults.
  private static final int COMMIT_MILLIS = 2;

  /// A prepared transaction stays in doubt for longer.
  private static final int IN_DOUBT_MILLIS = 500;

  /// In most runs, a snapshot is due after a write of this value.
  private static final String FILLER = "-".repeat(3000);

  /// Several times as long as a snapshot takes.
  private static final int SNAPSHOT_MILLIS = 300;

  /// The cluster and the group that have answered the last read of a keyspace.
  private record Source(KeyspaceHistory cluster, long group, boolean namesHistory) {}

  private final Map<String, Source> sources = new HashMap<>();

  /// Clients of the first releases do not.
  private boolean asksForHistories;

  /// Whether the last response was that of a read.
  private boolean isReading;

  // Of the last attempt.
  private final Map<String, Source> readFrom = new TreeMap<>();
  private final Map<Cell, String> read = new HashMap<>();
  private final Map<Cell, String> written = new HashMap<>();
  private int called;

  TransactionClient(ServerWorld world) {
    super(world, 200);
  }

  @Override
  public void begins(Metadata headers) {
    if (!asksForHistories) {
      headers.discardAll(HISTORY);
    }
  }

  /// Crashes the coordinator during a commit, and then a server with the locks in its snapshot.
  @Override
  public void sends(NodeId server, Object request) {
    if (request instanceof CommitRequest commit
        && commit.getPartsCount() > 1
        && !written.isEmpty()
        && random.nextInt(CRASHES) == 0) {
      world.after(COMMIT_MILLIS, () -> world.server(server).ifPresent(world::crash));
      world.after(IN_DOUBT_MILLIS, () -> world.anyServer().ifPresent(this::crashAfterSnapshot));
    }
  }

  private void crashAfterSnapshot(SimulatedServer server) {
    if (!isStopped()) {
      Runnable crash = () -> world.after(SNAPSHOT_MILLIS, () -> world.crash(server));
      world.ask(server, Request.put("filler", FILLER), "default", _ -> crash.run());
    }
  }

  @Override
  public void served(String keyspace, Metadata trailers) {
    if (isReading) {
      String history = trailers.get(HISTORY);
      boolean namesHistory = history != null && !history.equals("0");
      sources.put(keyspace, new Source(world.history(), group(trailers), namesHistory));
    }
  }

  /// After its cluster was wiped, a transaction without histories is only sure to be aborted if the
  /// new one has not reached the revisions of its reads.
  @Override
  public void answered(Object request, Object response) {
    isReading = response instanceof RangeResponse;
    if (request instanceof CommitRequest commit && response instanceof CommitResponse committed) {
      for (Part part : commit.getPartsList()) {
        long revision = committed.getRevisionsOrDefault(part.getKeyspace(), Long.MAX_VALUE);
        REACHED.require(
            part.getSeenList().stream().allMatch(seen -> seen.getRevision() < revision),
            "a transaction has read a later revision of %s than its own, %d",
            part.getKeyspace(),
            revision);
      }
    }
  }

  @Override
  void step() {
    boolean writes = random.nextInt(READS_ONLY) > 0;
    Set<List<String>> keys = new LinkedHashSet<>();
    keys.add(List.of(anyKeyspace(), anyKey()));
    keys.add(List.of(anyKeyspace(), anyKey()));
    run(keys, writes, () -> sometimesPause(DELAYED_COMMITS, COMMIT_DELAY_MILLIS_MAX));
  }

  /// Runs a transaction.
  ///
  /// @param keys each with the name of its keyspace before it
  /// @param beforeCommit runs after the reads of each attempt
  final void run(Set<List<String>> keys, boolean writes, Runnable beforeCommit) {
    asksForHistories = random.nextBoolean();
    try (Transactions transactions = process.transactions(nodes(), TIMEOUT)) {
      ended(transactions.run(attempt -> attempt(attempt, keys, writes, beforeCommit)));
    }
  }

  private boolean attempt(
      Transactions.Attempt attempt, Set<List<String>> keys, boolean writes, Runnable beforeCommit) {
    readFrom.clear();
    read.clear();
    written.clear();
    for (List<String> each : keys) {
      String keyspace = each.getFirst();
      Bytes key = Bytes.utf8(each.getLast());
      String value = attempt.get(keyspace, key).map(Bytes::toUtf8).orElse("");
      Source source = Objects.requireNonNull(sources.get(keyspace));
      readFrom.put(keyspace + " " + each.getLast(), source);
      Cell cell = new Cell(source.group, each.getLast());
      read.put(cell, value);
      if (writes) {
        String next = world.newValue();
        written.put(cell, next);
        attempt.put(keyspace, key, Bytes.utf8(next));
      }
    }
    beforeCommit.run();
    called = world.history().next();
    return true;
  }

  private void ended(Outcome<Boolean> outcome) {
    world.count("transactions: " + word(outcome));
    KeyspaceHistory cluster = world.history();
    boolean isOfOneCluster = readFrom.values().stream().allMatch(each -> each.cluster == cluster);
    Access access = new Access(isOfOneCluster ? read : Map.of(), written);
    switch (outcome) {
      case Outcome.Done<Boolean> _ -> {
        readFrom.forEach((key, source) ->
            SAME_CLUSTER.require(
                !source.namesHistory || source.cluster == cluster,
                "a transaction has read %s in a cluster that was wiped since, and is committed",
                key));
        cluster.add("transaction", access, called);
      }
      case Outcome.Unknown<Boolean> _ -> cluster.addInDoubt("transaction", access, called);
      case Outcome.Failed<Boolean>(var failure) -> requireExpected("a transaction", failure);
    }
  }
}
