package io.quorate.workloads.znodes;

import static io.quorate.workloads.znodes.SessionRules.CLIENTS_ARE_SERVED;
import static io.quorate.workloads.znodes.SessionRules.HEARD_SESSIONS_LIVE;
import static io.quorate.workloads.znodes.SessionRules.WELL_FORMED;

import io.quorate.bytes.Backoff;
import io.quorate.bytes.system.Retry;
import io.quorate.client.Endpoint;
import io.quorate.client.Environment;
import io.quorate.client.EtcdClient;
import io.quorate.workloads.Clock;
import io.quorate.workloads.Setup;
import io.quorate.zookeeper.client.NodeSession;
import io.quorate.zookeeper.client.ZooKeeperClient;
import io.quorate.zookeeper.wire.MalformedRecordException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A client that abandons connections while requests are pending, falls silent, and attaches its
/// session to any server again. The session must live for its timeout after each attachment.
final class MovingClient {
  private static final int SESSION_MILLIS = 4_000;
  private static final NodeSession NEW_SESSION =
      NodeSession.ofNew(Duration.ofMillis(SESSION_MILLIS));

  /// A session survives one such silence, and two only if it is renewed between them.
  private static final int SHORT_SILENCE_MILLIS = SESSION_MILLIS * 2 / 3;

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration IDLE_TIME = Duration.ofSeconds(15);
  private static final Duration RECOVERY_MAX = Duration.ofMinutes(2);
  private static final int PING_MILLIS = 300;
  private static final int RECONNECT_MILLIS_MAX = 300;
  private static final Backoff BACKOFF = Backoff.constant(Duration.ofMillis(RECONNECT_MILLIS_MAX));

  private static final int STEPS_PER_CONNECTION = 12;
  private static final int STEPS_PER_SESSION = 40;
  private static final int CONNECTIONS_PER_SILENCE = 15;

  @FunctionalInterface
  private interface Action {
    void run(ZooKeeperClient connection) throws IOException, InterruptedException;
  }

  private final Setup setup;
  private final ZnodePorts ports;
  private final SessionRules rules;
  private final CheckedRequests requests;
  private final RandomGenerator random;

  private @Nullable ZooKeeperClient connection;
  private NodeSession session = NEW_SESSION;

  /// The session lives at least until this time, unless the client closes it.
  private long promisedUntilMillis;

  /// The last session that the client has asked to close. As in ZooKeeper, that request may take
  /// effect even after another connection was attached.
  private long closedSessionId;

  MovingClient(
      Setup setup,
      ZnodePorts ports,
      SessionRules rules,
      CheckedRequests requests,
      RandomGenerator random) {
    this.setup = setup;
    this.ports = ports;
    this.rules = rules;
    this.requests = requests;
    this.random = random;
  }

  boolean step() throws InterruptedException {
    return attempt(ports.isRecovering() ? this::idle : this::work);
  }

  /// Runs an action on the present connection or a new one.
  ///
  /// @return false if the connection has failed
  private boolean attempt(Action action) throws InterruptedException {
    try {
      action.run(connection == null ? resume() : connection);
      return true;
    } catch (IOException e) {
      rules.require(WELL_FORMED, !(e instanceof MalformedRecordException), "%s", e);
      disconnect();
      return false;
    }
  }

  private void work(ZooKeeperClient attached) throws IOException, InterruptedException {
    for (int left = 1 + random.nextInt(5); left > 0; left--) {
      requests.sendAny(attached, random);
    }
    boolean closesSession = random.nextInt(STEPS_PER_SESSION) == 0;
    if (closesSession) {
      closedSessionId = session.id();
      requests.closeSession(attached);
    }
    attached.flush();
    if (random.nextInt(STEPS_PER_CONNECTION) == 0) {
      abandon(attached.server());
    } else if (closesSession) {
      requests.awaitResponses(attached);
      forgetSession();
    } else if (random.nextBoolean()) { // otherwise the next requests join those in flight
      requests.awaitResponses(attached);
    }
  }

  private void abandon(Endpoint server) throws IOException, InterruptedException {
    disconnect();
    if (random.nextInt(CONNECTIONS_PER_SILENCE) == 0) {
      setup.process().pause(random.nextInt(2 * SESSION_MILLIS));
    } else if (random.nextInt(CONNECTIONS_PER_SILENCE) == 0) {
      setup.process().pause(SHORT_SILENCE_MILLIS);
      attach();
      disconnect();
      setup.process().pause(SHORT_SILENCE_MILLIS);
    } else if (random.nextBoolean()) {
      // The writes of the old connection reach the leader after those of the new one.
      ports.slowDown(server);
    } else {
      setup.process().pause(random.nextInt(RECONNECT_MILLIS_MAX));
    }
    resume();
  }

  private ZooKeeperClient resume() throws IOException {
    ZooKeeperClient attached = attach();
    requests.resume(attached);
    ports.count("connections of nodes");
    return attached;
  }

  private ZooKeeperClient attach() throws IOException {
    long askedMillis = setup.clock().millis();
    ZooKeeperClient opened = connect();
    connection = opened;
    Optional<NodeSession> granted = opened.receiveSession();
    if (granted.isEmpty()) {
      long earlyMillis = promisedUntilMillis - setup.clock().millis();
      rules.require(
          HEARD_SESSIONS_LIVE,
          session.id() == closedSessionId || earlyMillis <= 0,
          "a session has ended %d ms before the timeout of its last attachment",
          earlyMillis);
      ports.count("expired sessions of nodes");
      forgetSession();
      throw new IOException("the session has ended");
    }
    session = granted.get();
    promisedUntilMillis = askedMillis + session.timeout().toMillis();
    return opened;
  }

  /// Names no zxid to the server: the attachment alone must bring Quorate's replica up to date.
  private ZooKeeperClient connect() throws IOException {
    List<EtcdClient> servers = new ArrayList<>(setup.connections());
    Collections.shuffle(servers, random);
    for (EtcdClient each : servers) {
      try {
        Endpoint server = each.endpoint();
        return new ZooKeeperClient(server, ports.connect(server, RESPONSE_TIMEOUT), session, 0);
      } catch (IOException _) {
        // The next server may be running.
      }
    }
    throw new IOException("no server accepts a connection");
  }

  private void forgetSession() {
    disconnect();
    session = NEW_SESSION;
    promisedUntilMillis = 0;
    requests.forgetSession();
  }

  void disconnect() {
    if (connection != null) {
      connection.disconnect();
      connection = null;
    }
  }

  private void idle(ZooKeeperClient attached) throws IOException, InterruptedException {
    requests.ping(attached);
    requests.awaitResponses(attached);
    setup.process().pause(PING_MILLIS);
  }

  /// Checks a cluster without faults: the client is served, pings alone keep its session alive, and
  /// the ephemeral nodes of all ended sessions are gone.
  void checkIdleSession() {
    try {
      disconnect(); // an expiry may be under way, which only an attachment rules out
      retry(requests::increment);
      long sessionId = session.id();
      Clock idling = new Clock(setup.process().environment());
      while (!idling.hasReached(IDLE_TIME)) {
        retry(this::idle);
      }
      retry(requests::lookUpAll);
      rules.require(
          HEARD_SESSIONS_LIVE,
          session.id() == sessionId,
          "a session has ended, although its client was heard");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Repeats an action until all its requests get responses.
  private void retry(Action action) throws InterruptedException {
    Environment time = setup.process().environment();
    Retry retry = Retry.until(time.nanoTime() + RECOVERY_MAX.toNanos(), BACKOFF, time);
    Action complete =
        attached -> {
          action.run(attached);
          requests.awaitResponses(attached);
        };
    while (!attempt(complete)) {
      if (!retry.pause()) {
        rules.require(CLIENTS_ARE_SERVED, false, "no response for %d s", RECOVERY_MAX.toSeconds());
        return;
      }
    }
  }
}
