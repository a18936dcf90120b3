package io.quorate.jta.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.DatabaseTransaction;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyValue;
import io.quorate.client.ReadLevel;
import io.quorate.client.Transactions;
import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.Decision;
import io.quorate.jta.commit.DecisionLog;
import io.quorate.jta.commit.KeyChanges;
import io.quorate.jta.commit.PreparedBranch;
import io.quorate.jta.commit.TransactionId;
import io.quorate.testkit.QuorateServer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ClusterLogTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Bytes ALL = Bytes.utf8(DatabaseTransaction.KEYS);

  @RegisterExtension static final QuorateServer CLUSTER = QuorateServer.start();

  private static ClusterLog open() {
    return open("default");
  }

  private static ClusterLog open(String keyspace) {
    return ClusterLog.open(
        EtcdClient.of(CLUSTER.endpoints(), TIMEOUT).inKeyspace(keyspace),
        Transactions.of(CLUSTER.endpoints(), TIMEOUT),
        Duration.ofSeconds(10));
  }

  private static Decision decision(TransactionId id) {
    return new Decision(
        id,
        Instant.EPOCH,
        List.of(new PreparedBranch("accounts", new BranchId(id, "accounts"), "17/abc def")));
  }

  private static boolean decide(ClusterLog log, TransactionId id) {
    return log.decide(decision(id), new KeyChanges()).join();
  }

  @Test
  void a_decision_is_read_as_it_was_written_until_it_is_forgotten() {
    try (ClusterLog log = open();
        ClusterLog other = open()) {
      TransactionId id = log.begin();

      assertTrue(decide(log, id));

      assertTrue(other.read().decisions().contains(decision(id)));
      assertTrue(other.read().owners().contains(id.owner()));
      log.forget(id);
      assertEquals(List.of(), log.read().decisions());
    }
  }

  /// Many more than fit into one txn.
  @Test
  void decisions_that_wait_at_the_same_time_are_all_written() {
    try (ClusterLog log = open()) {
      List<TransactionId> ids = new ArrayList<>();
      List<CompletableFuture<Boolean>> decided = new ArrayList<>();
      for (int i = 0; i < 500; i++) {
        TransactionId id = log.begin();
        ids.add(id);
        decided.add(log.decide(decision(id), new KeyChanges()));
      }

      assertTrue(decided.stream().allMatch(CompletableFuture::join));

      assertEquals(500, log.read().decisions().size());
      ids.forEach(log::forget);
      assertEquals(List.of(), log.read().decisions());
    }
  }

  /// A read may overtake the batch that deletes the decision.
  @Test
  void a_decision_counts_as_forgotten_until_no_read_finds_it() {
    try (ClusterLog log = open()) {
      TransactionId finished = log.begin();
      assertTrue(decide(log, finished));
      for (int i = 0; i < 50; i++) {
        log.forget(finished);
        TransactionId next = log.begin();
        CompletableFuture<Boolean> decided = log.decide(decision(next), new KeyChanges());

        Set<TransactionId> forgotten = log.forgotten();
        assertTrue(
            forgotten.contains(finished) || !log.read().decisions().contains(decision(finished)));

        assertTrue(decided.join());
        finished = next;
      }
      log.forget(finished);
    }
  }

  @Test
  void an_owner_whose_lease_has_ended_decides_nothing_and_is_replaced() {
    try (ClusterLog log = open();
        ClusterLog other = open()) {
      TransactionId finished = log.begin();
      assertTrue(decide(log, finished));
      log.forget(finished); // to be deleted by the batch that is refused
      TransactionId late = log.begin();
      Bytes key = LogKeys.owner(late.owner());
      long lease = CLUSTER.client().get(key, ReadLevel.LINEARIZABLE).keyValues().get(0).lease();
      var _ =
          CLUSTER
              .client()
              .call(
                  LeaseGrpc.getLeaseRevokeMethod(),
                  LeaseRevokeRequest.newBuilder().setID(lease).build());

      assertFalse(decide(log, late));

      TransactionId next = log.begin();
      assertNotEquals(late.owner(), next.owner());
      assertTrue(decide(log, next));
      assertEquals(Set.of(next.owner(), other.begin().owner()), other.read().owners());
      log.forget(next);
      assertEquals(List.of(), log.read().decisions());
    }
  }

  /// An exception may hide the answer to a commit that is executed later. Recovery would roll the
  /// databases back before that.
  @Test
  void after_an_exception_a_decision_is_refused_for_ever() {
    try (ClusterLog log = open()) {
      KeyChanges broken = new KeyChanges();
      broken.writes().put(new KeyChanges.Key("default", ALL), null);
      TransactionId id = log.begin();

      assertFalse(log.decide(decision(id), broken).join());

      KeyChanges late = new KeyChanges();
      late.writes().put(new KeyChanges.Key("default", Bytes.utf8("late")), Optional.of(ALL));
      assertFalse(log.decide(decision(id), late).join());
    }
  }

  @Test
  void a_decision_without_an_answer_ends_when_the_log_is_closed() {
    ClusterLog log =
        ClusterLog.open(
            EtcdClient.of(CLUSTER.endpoints(), Duration.ofSeconds(1)),
            Transactions.of(CLUSTER.endpoints(), Duration.ofSeconds(1)),
            Duration.ofSeconds(10));
    TransactionId id = log.begin();
    CLUSTER.nodes().get(0).stop();
    try {
      CompletableFuture<Boolean> decided = log.decide(decision(id), new KeyChanges());

      log.close();

      assertThrows(ExecutionException.class, () -> decided.get(60, TimeUnit.SECONDS));
    } finally {
      CLUSTER.nodes().get(0).start();
    }
  }

  /// The backup lacks decisions, so nobody may roll back what has none.
  @Test
  void a_cluster_that_was_restored_has_another_log_with_the_same_decisions() {
    try (EtcdClient admin = EtcdClient.of(CLUSTER.endpoints(), TIMEOUT)) {
      admin.createKeyspace("restored");
      try (ClusterLog log = open("restored")) {
        TransactionId id = log.begin();
        assertTrue(decide(log, id));
        EtcdClient keys = admin.inKeyspace("restored");
        List<KeyValue> backup = keys.getPrefix(ALL, ReadLevel.LINEARIZABLE).keyValues();
        admin.dropKeyspace("restored");
        admin.createKeyspace("restored");
        backup.forEach(each -> keys.put(each.key(), each.value()).orElseThrow());

        DecisionLog.Content content = log.read();

        assertNotEquals(id.log(), content.log());
        assertEquals(content.log(), log.begin().log());
        assertEquals(List.of(decision(id)), content.decisions());
        log.forget(id);
        assertEquals(List.of(), log.read().decisions());
      }
    }
  }
}
