package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Found;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Session;
import io.quorate.client.SessionState;
import io.quorate.testsupport.SlowTest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Sessions that move to a node that is disconnected from the others, and so lags behind them.
class SessionLevelsTest {
  private static final Bytes X = Bytes.utf8("x");
  private static final Bytes Y = Bytes.utf8("y");
  private static final Bytes OLD = Bytes.utf8("old");
  private static final Bytes NEW = Bytes.utf8("new");

  /// Shorter than the node waits for its state, so these reads fail.
  private static final Duration SOON = Duration.ofMillis(1500);

  @RegisterExtension static final QuorateServer SERVER = QuorateServer.start(3);

  private final EtcdClient client = EtcdClient.of(SERVER.endpoints(), Duration.ofSeconds(20));

  @AfterEach
  void close() {
    client.close();
    SERVER.reset();
  }

  /// Both keys are old at a node that is disconnected, and new at the others.
  private QuorateNode lagging() {
    QuorateNode leader = SERVER.leader();
    QuorateNode node =
        SERVER.nodes().stream().filter(each -> !each.equals(leader)).findFirst().orElseThrow();
    put(client, X, OLD);
    put(client, Y, OLD);
    try (EtcdClient at = EtcdClient.of(node.endpoint(), Duration.ofSeconds(20))) {
      assertThat(at.get(Y, ReadLevel.LINEARIZABLE).first()).isPresent();
    }
    node.isolate();
    return node;
  }

  private static void put(EtcdClient client, Bytes key, Bytes value) {
    assertThat(client.put(key, value)).isInstanceOf(Outcome.Done.class);
  }

  private static Optional<Bytes> value(EtcdClient client, Bytes key, ReadLevel level) {
    return client.get(key, level).first().map(KeyValue::value);
  }

  @SlowTest
  @Test
  void each_level_refuses_what_the_session_must_not_miss_and_answers_the_rest() {
    QuorateNode node = lagging();
    EtcdClient others = EtcdClient.of(SERVER.leader().endpoint(), Duration.ofSeconds(20));
    SessionState writer = new SessionState();
    put(others.inSession(writer), X, NEW);
    SessionState reader = new SessionState();
    assertThat(value(others.inSession(reader), X, ReadLevel.CAUSAL)).hasValue(NEW);
    others.close();
    try (EtcdClient at = EtcdClient.of(node.endpoint(), Duration.ofSeconds(20));
        EtcdClient soon = EtcdClient.of(node.endpoint(), SOON)) {
      EtcdClient afterWrite = at.inSession(SessionState.of(writer.text()));
      EtcdClient soonAfterWrite = soon.inSession(SessionState.of(writer.text()));
      assertThat(value(afterWrite, X, ReadLevel.SERIALIZABLE)).hasValue(OLD);
      assertThat(value(afterWrite, X, ReadLevel.MONOTONIC_READS)).hasValue(OLD);
      for (ReadLevel level : List.of(ReadLevel.READ_YOUR_WRITES, ReadLevel.CAUSAL)) {
        assertThat(value(afterWrite, Y, level)).hasValue(OLD);
        assertRefused(soonAfterWrite, X, level);
      }
      assertRefused(soonAfterWrite, Y, ReadLevel.SEQUENTIAL);

      EtcdClient afterRead = at.inSession(SessionState.of(reader.text()));
      assertThat(value(afterRead, X, ReadLevel.READ_YOUR_WRITES)).hasValue(OLD);
      EtcdClient soonAfterRead = soon.inSession(SessionState.of(reader.text()));
      assertRefused(soonAfterRead, Y, ReadLevel.MONOTONIC_READS);
    }
    SERVER.heal();
    try (EtcdClient at = EtcdClient.of(node.endpoint(), Duration.ofSeconds(20))) {
      assertThat(value(at.inSession(writer), X, ReadLevel.CAUSAL)).hasValue(NEW);
    }
  }

  private static void assertRefused(EtcdClient client, Bytes key, ReadLevel level) {
    assertThatThrownBy(() -> client.get(key, level)).isInstanceOf(EtcdException.class);
  }

  @Test
  void a_session_sees_that_its_revoked_lease_has_no_keys() {
    SessionState state = new SessionState();
    Bytes key = Bytes.utf8("of the lease");
    try (EtcdClient leader = EtcdClient.of(SERVER.leader().endpoint(), Duration.ofSeconds(20))) {
      EtcdClient session = leader.inSession(state);
      Lease lease = session.lease(Duration.ofMinutes(1));
      assertThat(session.put(key, NEW, lease)).isInstanceOf(Outcome.Done.class);
      QuorateNode node = lagging();
      lease.close();
      try (EtcdClient at = EtcdClient.of(node.endpoint(), SOON)) {
        assertRefused(at.inSession(state), key, ReadLevel.CAUSAL);
      }
    }
  }

  /// Otherwise the client would begin a new session, which misses what the old one has written.
  @Test
  void a_node_that_lacks_the_keyspace_of_a_session_does_not_end_the_session() {
    client.createKeyspace("orders");
    QuorateNode node = lagging();
    try (EtcdClient others = EtcdClient.of(SERVER.leader().endpoint(), Duration.ofSeconds(20));
        EtcdClient at = EtcdClient.of(node.endpoint(), Duration.ofSeconds(20))) {
      assertThat(others.keyspaces()).as("the catalogue has a leader again").hasSize(2);
      drop("orders", others);
      others.createKeyspace("orders");
      SessionState state = new SessionState();
      put(others.inKeyspace("orders").inSession(state), X, NEW);
      CompletableFuture<Found> read =
          at.inKeyspace("orders").inSession(state).getAsync(X, ReadLevel.CAUSAL);
      SERVER.heal();
      assertThat(read.join().first().map(KeyValue::value)).hasValue(NEW);
    }
  }

  /// On a busy machine, the isolation of a node can lead to more than one election.
  private static void drop(String keyspace, EtcdClient client) {
    while (client.keyspaces().stream().anyMatch(each -> each.name().equals(keyspace))) {
      try {
        client.dropKeyspace(keyspace);
      } catch (EtcdException e) {
        assertThat(e.failure().code()).isEqualTo("UNAVAILABLE");
      }
    }
  }

  @Test
  void a_session_with_retried_writes_reads_them_at_any_node() {
    try (Session session = Session.open(SERVER.endpoints(), Duration.ofSeconds(20))) {
      assertThat(session.put(X, NEW)).isInstanceOf(Outcome.Done.class);
      for (QuorateNode node : SERVER.nodes()) {
        try (EtcdClient at = EtcdClient.of(node.endpoint(), Duration.ofSeconds(20))) {
          assertThat(value(at.inSession(session.state()), X, ReadLevel.READ_YOUR_WRITES))
              .hasValue(NEW);
        }
      }
      assertThat(session.get(X, ReadLevel.CAUSAL).first()).isPresent();
    }
  }

  @Test
  void a_level_that_depends_on_a_session_needs_one() {
    assertThatThrownBy(() -> client.get(X, ReadLevel.CAUSAL))
        .hasMessage("CAUSAL needs a session; see EtcdClient.inSession");
  }
}
