package io.quorate.simulator.server;

import io.grpc.Metadata;
import io.quorate.api.session.OpenResponse;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdException;
import io.quorate.client.Failure;
import io.quorate.client.Outcome;
import io.quorate.client.Session;
import io.quorate.client.Written;
import io.quorate.simulator.server.KeyspaceHistory.Access;
import io.quorate.simulator.server.KeyspaceHistory.Cell;
import io.quorate.simulator.server.inprocess.InProcessServer;
import io.quorate.simulator.world.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Writes in sessions, from several threads at a time. A write that has failed must never take
/// effect, and any other one at most once.
final class SessionClient extends JavaClient {
  /// One of this number of writes is delayed, so that its keyspace may have been dropped and
  /// created again.
  private static final int DELAYED_WRITES = 6;

  private static final int WRITE_DELAY_MILLIS_MAX = 3000;

  /// One of this number of rounds is the last one in its session.
  private static final int LAST_ROUNDS = 6;

  private static final int THREADS_MAX = 2;

  static final Rule SAME_CLUSTER = new Rule("SessionsEndWithTheirCluster");

  private Optional<Session> session = Optional.empty();
  private String keyspace = "";
  private long group;

  /// Of the cluster in which the session was opened.
  private KeyspaceHistory cluster;

  SessionClient(ServerWorld world) {
    super(world, 200);
    this.cluster = world.history();
  }

  /// The sessions of the Java client do not name a keyspace themselves.
  @Override
  public void begins(Metadata headers) {
    headers.put(InProcessServer.KEYSPACE, keyspace);
  }

  @Override
  public void answered(Object request, Object response) {
    if (response instanceof OpenResponse opened) {
      group = opened.getGroup();
      cluster = world.history();
    }
  }

  @Override
  void step() {
    session.ifPresentOrElse(this::writeFromThreads, this::open);
  }

  private void open() {
    keyspace = anyKeyspace();
    try {
      session = Optional.of(process.session(nodes(), TIMEOUT));
    } catch (EtcdException e) {
      world.count("sessions: " + e.failure().code());
    }
  }

  private void writeFromThreads(Session in) {
    sometimesPause(DELAYED_WRITES, WRITE_DELAY_MILLIS_MAX);
    List<CompletableFuture<Boolean>> writes = new ArrayList<>();
    for (int i = random.nextInt(THREADS_MAX); i >= 0; i--) {
      CompletableFuture<Boolean> isDone = new CompletableFuture<>();
      writes.add(isDone);
      process.startThread(() -> isDone.complete(write(in)));
    }
    if (writes.stream().map(process::join).toList().contains(false)
        || random.nextInt(LAST_ROUNDS) == 0) {
      session = Optional.empty();
      if (random.nextInt(4) == 0) {
        in.close(); // the others expire
      }
    }
  }

  private boolean write(Session in) {
    int called = cluster.next();
    String key = anyKey();
    String value = world.newValue();
    Access access = new Access(Map.of(), Map.of(new Cell(group, key), value));
    Outcome<Written> outcome = in.put(Bytes.utf8(key), Bytes.utf8(value));
    world.count("session writes: " + word(outcome));
    boolean isSameCluster = cluster == world.history();
    switch (outcome) {
      case Outcome.Done<Written> _ -> {
        SAME_CLUSTER.require(isSameCluster, "a write in a session of a wiped cluster: %s", outcome);
        cluster.add("session", access, called);
        return true;
      }
      case Outcome.Unknown<Written>(var failure) -> {
        requireLiving(isSameCluster, failure);
        cluster.addInDoubt("session", access, called);
      }
      case Outcome.Failed<Written>(var failure) -> requireLiving(isSameCluster, failure);
    }
    return false;
  }

  private static void requireLiving(boolean isSameCluster, Failure failure) {
    SAME_CLUSTER.require(
        !isSameCluster || !failure.code().equals("ABORTED"),
        "a session has ended in its own cluster: %s",
        failure);
    requireExpected("a write in a session", failure);
  }
}
