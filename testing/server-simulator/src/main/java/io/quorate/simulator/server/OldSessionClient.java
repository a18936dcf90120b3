package io.quorate.simulator.server;

import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.server.inprocess.Request.Session;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/// Opens several sessions at the start of each cluster, and then writes in those of the cluster
/// before. Both were opened at about the same indexes of their logs, and must not be confused.
final class OldSessionClient extends KeyspaceClient {
  private static final String KEYSPACE = "default";
  private static final int SESSIONS = 8;

  /// Later, a server that has not heard from a member takes it for one of an old release, and uses
  /// indexes as ids.
  private static final Duration RANDOM_IDS = Duration.ofSeconds(1);

  private Queue<Session> present = new ArrayDeque<>();
  private Queue<Session> old = new ArrayDeque<>();
  private KeyspaceHistory cluster;
  private Duration founded = Duration.ZERO;

  OldSessionClient(ServerWorld world) {
    super(world, 20);
    this.cluster = world.history();
  }

  @Override
  void act() {
    if (cluster != world.history()) {
      cluster = world.history();
      founded = world.world().time();
      old = present;
      present = new ArrayDeque<>();
    }
    if (present.size() < SESSIONS && isEarly()) {
      open();
    } else if (!old.isEmpty()) {
      write(old.remove());
    } else {
      scheduleNext();
    }
  }

  private boolean isEarly() {
    return world.world().time().minus(founded).compareTo(RANDOM_IDS) < 0;
  }

  private void open() {
    ask(
        Request.openSession(),
        KEYSPACE,
        reply -> {
          reply.answer().filter(_ -> isEarly()).ifPresent(present::add);
          scheduleNext();
        });
  }

  private void write(Session session) {
    ask(
        Request.execute(session, 1, new Request.Write("old", world.newValue())),
        KEYSPACE,
        reply -> {
          SessionClient.SAME_CLUSTER.require(
              !reply.isOk(), "a write in %s of a former cluster has succeeded", session);
          world.count("writes in old sessions");
          scheduleNext();
        });
  }
}
