package io.quorate.simulator.server;

import io.quorate.simulator.server.KeyspaceHistory.Access;
import io.quorate.simulator.server.KeyspaceHistory.Cell;
import io.quorate.simulator.server.inprocess.Reply;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.server.inprocess.Request.Session;
import io.quorate.simulator.world.Rule;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Writes in a session. It sends each write through any server until it is answered, sometimes
/// while an earlier attempt is still in progress.
final class SessionClient extends KeyspaceClient {
  private static final int RETRY_MILLIS_MAX = 300;
  private static final int EARLY_RETRIES = 3;

  /// One of this number of writes is delayed, so that its keyspace may have been dropped and
  /// created again.
  private static final int DELAYED_WRITES = 6;

  private static final int WRITE_DELAY_MILLIS_MAX = 3000;

  /// One of this number of writes is the last one in its session. So several sessions are opened in
  /// each keyspace.
  private static final int LAST_WRITES = 6;

  private static final Rule SAME_CLUSTER = new Rule("SessionsEndWithTheirCluster");

  private String keyspace = "";

  /// Of the cluster in which the session was opened.
  private KeyspaceHistory history;

  private Optional<Session> session = Optional.empty();
  private long number;

  SessionClient(ServerWorld world) {
    super(world, 200);
    this.history = world.history();
  }

  @Override
  void act() {
    if (session.isPresent()) {
      Session in = session.get();
      if (world.random().nextInt(DELAYED_WRITES) == 0) {
        world.after(WRITE_DELAY_MILLIS_MAX, () -> new Writing(in).attempt());
      } else {
        new Writing(in).attempt();
      }
      if (world.random().nextInt(LAST_WRITES) == 0) {
        session = Optional.empty();
      }
      return;
    }
    keyspace = anyKeyspace();
    ask(
        Request.openSession(),
        keyspace,
        reply -> {
          session = reply.answer();
          history = world.history();
          number = 0;
          scheduleNext();
        });
  }

  private final class Writing {
    private final Session in;
    private final Access access;
    private final Request<Boolean> request;
    private final KeyspaceHistory cluster = history;
    private final int called = cluster.next();
    private boolean over;
    private boolean retrying;

    Writing(Session in) {
      this.in = in;
      number++;
      String key = anyKey();
      String value = "s%d-%d".formatted(called, number);
      this.access = new Access(Map.of(), Map.of(new Cell(in.group(), key), value));
      this.request = Request.execute(in, number, new Request.Write(key, value));
    }

    void attempt() {
      if (over) {
        return;
      }
      boolean asked =
          world.ask(
              request,
              keyspace,
              reply -> {
                if (!over) {
                  ended(reply);
                }
              });
      if (!asked || world.random().nextInt(EARLY_RETRIES) == 0) {
        retry();
      }
    }

    /// Only one retry is scheduled at a time. Otherwise the attempts at a group without a leader
    /// would multiply.
    private void retry() {
      if (!retrying) {
        retrying = true;
        world.after(
            RETRY_MILLIS_MAX,
            () -> {
              retrying = false;
              attempt();
            });
      }
    }

    private void endInDoubt() {
      over = true;
      world.count("sessions ended");
      cluster.addInDoubt("session", access, called);
      session = session.filter(now -> !Objects.equals(now, in));
      scheduleNext();
    }

    private void ended(Reply<Boolean> reply) {
      switch (reply.code()) {
        case "OK" -> {
          SAME_CLUSTER.require(
              cluster == world.history(), "a write in a session of a wiped cluster: %s", reply);
          over = true;
          world.count("session writes");
          cluster.add("session", access, called);
          scheduleNext();
        }
        case "NOT_FOUND", "FAILED_PRECONDITION", "UNKNOWN" -> endInDoubt();
        case "ABORTED" -> {
          SAME_CLUSTER.require(
              cluster != world.history(), "a session has ended in its own cluster: %s", reply);
          endInDoubt();
        }
        case "UNAVAILABLE", "RESOURCE_EXHAUSTED", "CANCELLED" -> retry();
        default -> throw ANSWERS_MATCH_REQUESTS.broken("a write in a session: " + reply);
      }
    }
  }
}
