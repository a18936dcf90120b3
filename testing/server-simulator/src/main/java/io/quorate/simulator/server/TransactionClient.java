package io.quorate.simulator.server;

import io.quorate.client.Found;
import io.quorate.simulator.server.KeyspaceHistory.Access;
import io.quorate.simulator.server.KeyspaceHistory.Cell;
import io.quorate.simulator.server.inprocess.Reply;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.world.Rule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Reads two keys, of one or two keyspaces, and then writes them in one transaction.
final class TransactionClient extends KeyspaceClient {
  private static final Rule REACHED = new Rule("TransactionsReadWhatExists");
  private static final Rule SAME_CLUSTER = new Rule("TransactionsStayInTheirCluster");

  /// Asks a read for the history of its keyspace.
  private static final Map<String, String> WITH_HISTORY =
      Map.of("quorate-keyspace-history", "name");

  private static final int READS_ONLY = 4;

  /// One of this number of transactions is committed with a delay, so that keyspaces may have
  /// changed.
  private static final int DELAYED_COMMITS = 3;

  private static final int COMMIT_DELAY_MILLIS_MAX = 1000;

  private final boolean namesHistories;

  /// @param namesHistories whether the cluster may be wiped, so that some transactions name the
  ///   histories that they have read. Those of older clients do not
  TransactionClient(ServerWorld world, boolean namesHistories) {
    super(world, 200);
    this.namesHistories = namesHistories;
  }

  @Override
  void act() {
    new Attempt().read(2);
  }

  /// What the transaction does in one keyspace.
  private static final class Part {
    private final KeyspaceHistory cluster;
    private final long group;
    private final long history;
    private final List<Request.Read> reads = new ArrayList<>();
    private final List<Request.Write> writes = new ArrayList<>();

    Part(KeyspaceHistory cluster, Reply<?> read) {
      this.cluster = cluster;
      this.group = read.group();
      this.history = read.history();
    }
  }

  private final class Attempt {
    private final Map<String, Part> parts = new TreeMap<>();
    private final Map<Cell, String> read = new HashMap<>();
    private final Map<Cell, String> written = new HashMap<>();
    private final KeyspaceHistory cluster = world.history();
    private final boolean writes = world.random().nextInt(READS_ONLY) > 0;

    private final Map<String, String> headers =
        namesHistories && world.random().nextBoolean() ? WITH_HISTORY : Map.of();

    void read(int left) {
      if (left == 0) {
        if (world.random().nextInt(DELAYED_COMMITS) == 0) {
          world.after(COMMIT_DELAY_MILLIS_MAX, this::commit);
        } else {
          commit();
        }
        return;
      }
      String keyspace = anyKeyspace();
      String key = anyKey();
      int called = world.history().next();
      ask(
          Request.get(key),
          keyspace,
          headers,
          reply -> {
            if (reply.answer().isEmpty()) {
              world.count("reads: " + reply.code());
              scheduleNext();
              return;
            }
            Found found = reply.answer().get();
            Cell cell = new Cell(reply.group(), key);
            world.count("reads");
            world.history().add("read", new Access(Map.of(cell, value(found)), Map.of()), called);
            if (isAdded(keyspace, reply, cell, found)) {
              read(left - 1);
            } else {
              scheduleNext();
            }
          });
    }

    /// Adds a read to the transaction. Returns false if it does not fit to earlier reads.
    private boolean isAdded(String keyspace, Reply<?> reply, Cell cell, Found found) {
      Part part = parts.computeIfAbsent(keyspace, _ -> new Part(world.history(), reply));
      if (part.group != reply.group()
          || part.history != reply.history()
          || read.containsKey(cell)) {
        return false;
      }
      read.put(cell, value(found));
      part.reads.add(new Request.Read(cell.key(), found.revision(), found.count() > 0));
      if (writes) {
        String next = "t" + world.history().next();
        written.put(cell, next);
        part.writes.add(new Request.Write(cell.key(), next));
      }
      return true;
    }

    private void commit() {
      List<Request.Access> accesses = new ArrayList<>();
      parts.forEach((keyspace, part) ->
          accesses.add(
              new Request.Access(keyspace, part.group, part.history, part.reads, part.writes)));
      int called = world.history().next();
      ask(
          Request.commit(accesses),
          "default",
          reply -> {
            ended(reply, called);
            scheduleNext();
          });
    }

    /// What the present cluster has to confirm. After its cluster was wiped, a transaction without
    /// histories is only sure to be aborted if the new one has not reached the revisions of its
    /// reads.
    private Access access() {
      return new Access(cluster == world.history() ? read : Map.of(), written);
    }

    private void requireReached(String keyspace, long committed) {
      for (Request.Read each : Objects.requireNonNull(parts.get(keyspace)).reads) {
        REACHED.require(
            each.revision() < committed,
            "a transaction has read revision %d of %s, and is committed at %d",
            each.revision(),
            keyspace,
            committed);
      }
    }

    private void ended(Reply<Map<String, Long>> reply, int called) {
      world.count("transactions: " + reply.code());
      switch (reply.code()) {
        case "OK" -> {
          reply.answer().orElseThrow().forEach(this::requireReached);
          parts.forEach((keyspace, part) ->
              SAME_CLUSTER.require(
                  part.history == 0 || part.cluster == world.history(),
                  "a transaction has read %s in a cluster that was wiped since, and is committed",
                  keyspace));
          world.history().add("transaction", access(), called);
        }
        case "UNKNOWN", "CANCELLED" -> world.history().addInDoubt("transaction", access(), called);
        case "ABORTED",
            "UNAVAILABLE",
            "RESOURCE_EXHAUSTED",
            "FAILED_PRECONDITION",
            "INVALID_ARGUMENT" -> {}
        default -> throw ANSWERS_MATCH_REQUESTS.broken("a transaction: " + reply);
      }
    }
  }
}
