package io.quorate.workloads.testbed;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.PutRequest;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.workloads.Setup;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/// Opens several sessions at the start of each cluster, and then writes in those of the cluster
/// before. Both were opened at about the same indexes of their logs, and must not be confused.
final class OldSessions extends TestbedWorkload {
  static final String SAME_CLUSTER = "SessionsEndWithTheirCluster";

  private static final int SESSIONS = 8;
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("old")).build();

  /// Later, a server that has not heard from a member takes it for one of an old release, and uses
  /// indexes as ids.
  private static final Duration RANDOM_IDS = Duration.ofSeconds(1);

  private Queue<SessionCalls> presentSessions = new ArrayDeque<>();
  private Queue<SessionCalls> oldSessions = new ArrayDeque<>();
  private Duration foundedAt = Duration.ZERO;

  OldSessions(Setup setup, Testbed testbed) {
    super(setup, testbed, "a session ends with its cluster", 20);
    addClients(1, () -> this::step);
    testbed.onNewGeneration(_ -> {
      foundedAt = testbed.time();
      oldSessions = presentSessions;
      presentSessions = new ArrayDeque<>();
    });
  }

  private void step() {
    if (presentSessions.size() < SESSIONS && areIdsRandom()) {
      sendDirectly("sessions", this::open);
    } else if (!oldSessions.isEmpty()) {
      write(oldSessions.remove());
    }
  }

  private boolean areIdsRandom() {
    return testbed.time().minus(foundedAt).compareTo(RANDOM_IDS) < 0;
  }

  private void open(EtcdClient client) {
    SessionCalls session = SessionCalls.open(client);
    if (areIdsRandom()) {
      presentSessions.add(session);
    }
  }

  private void write(SessionCalls session) {
    try (EtcdClient client = testbed.directClient()) {
      boolean isDone = session.put(client, 1, PUT) instanceof Outcome.Done;
      testbed.require(
          SAME_CLUSTER, !isDone, "session %d of a former cluster has written", session.id());
      testbed.count("writes in old sessions");
    }
  }
}
