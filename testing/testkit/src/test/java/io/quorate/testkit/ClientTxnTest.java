package io.quorate.testkit;

import static io.quorate.client.Compare.Relation.EQUAL;
import static io.quorate.client.Compare.Relation.GREATER;
import static io.quorate.client.Compare.Relation.LESS;
import static io.quorate.client.Compare.Relation.NOT_EQUAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Deleted;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.Lock;
import io.quorate.client.Op;
import io.quorate.client.Outcome;
import io.quorate.client.Session;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Transactions of one keyspace, against a real server.
class ClientTxnTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Bytes OTHER = Bytes.utf8("other");
  private static final Bytes NONE = Bytes.utf8("none");

  @RegisterExtension static final QuorateServer SERVER = QuorateServer.start();

  private final EtcdClient client = SERVER.client();

  @BeforeEach
  void reset() {
    SERVER.reset();
  }

  private boolean holds(Compare condition) {
    return client.txn(Txn.when(condition)).orElseThrow().succeeded();
  }

  @Test
  void each_part_of_a_key_can_be_compared() {
    try (Lease lease = client.lease(Duration.ofSeconds(30))) {
      long created = client.put(KEY, Bytes.utf8("m"), lease).orElseThrow().revision();
      long changed = client.put(KEY, Bytes.utf8("m"), lease).orElseThrow().revision();
      assertThat(
              List.of(
                  Compare.exists(KEY),
                  Compare.missing(NONE),
                  Compare.value(KEY, EQUAL, Bytes.utf8("m")),
                  Compare.value(KEY, NOT_EQUAL, Bytes.utf8("n")),
                  Compare.value(KEY, LESS, Bytes.utf8("n")),
                  Compare.value(KEY, GREATER, Bytes.utf8("l")),
                  Compare.createRevision(KEY, EQUAL, created),
                  Compare.modRevision(KEY, EQUAL, changed),
                  Compare.version(KEY, EQUAL, 2),
                  Compare.lease(KEY, EQUAL, lease.id())))
          .allMatch(this::holds);
      assertThat(
              List.of(
                  Compare.exists(NONE),
                  Compare.missing(KEY),
                  Compare.value(NONE, NOT_EQUAL, Bytes.utf8("m")),
                  Compare.modRevision(KEY, EQUAL, created),
                  Compare.version(KEY, LESS, 2)))
          .noneMatch(this::holds);
    }
  }

  @Test
  void the_result_has_what_was_found_and_deleted() {
    Txn txn =
        Txn.when(Compare.missing(KEY))
            .then(Op.put(KEY, Bytes.utf8("1")), Op.put(OTHER, Bytes.utf8("2")))
            .otherwise(Op.get(NONE), Op.get(KeyRange.from(KEY)), Op.delete(KEY));
    TxnResult first = client.txn(txn).orElseThrow();
    assertThat(first).isEqualTo(new TxnResult(true, first.revision(), List.of(), List.of()));
    TxnResult second = client.txnAsync(txn).join().orElseThrow();
    assertThat(second.succeeded()).isFalse();
    assertThat(second.revision()).isEqualTo(first.revision() + 1);
    assertThat(second.found().get(0).keyValues()).isEmpty();
    assertThat(second.found().get(1).keyValues()).extracting(KeyValue::key).contains(KEY, OTHER);
    assertThat(second.first().orElseThrow().value()).isEqualTo(Bytes.utf8("1"));
    assertThat(second.deleted()).containsExactly(new Deleted(second.revision(), 1));
  }

  @Test
  void locks_and_sessions_execute_the_same_transactions() throws InterruptedException {
    Txn txn = Txn.when(Compare.missing(KEY)).then(Op.put(KEY, Bytes.EMPTY)).otherwise(Op.get(KEY));
    try (Session session = Session.open(SERVER.endpoints(), TIMEOUT)) {
      assertThat(session.txn(txn).orElseThrow().succeeded()).isTrue();
    }
    Lock lock = client.lock(Bytes.utf8("lock"), Duration.ofSeconds(30));
    assertThat(lock.txn(txn).orElseThrow().first()).isPresent();
    assertThat(lock.deleteAsync(KEY).join().orElseThrow().count()).isEqualTo(1);
    assertThat(lock.txnAsync(txn).join().orElseThrow().succeeded()).isTrue();
    lock.close();
    assertThat(lock.txn(txn)).isInstanceOf(Outcome.Failed.class);
  }

  @Test
  void keys_are_deleted_without_waiting() {
    client.put(KEY, Bytes.EMPTY).orElseThrow();
    client.put(OTHER, Bytes.EMPTY).orElseThrow();
    assertThat(client.deleteAsync(KEY).join().orElseThrow().count()).isEqualTo(1);
    assertThat(client.deleteAsync(KeyRange.prefix(Bytes.EMPTY)).join().orElseThrow().count())
        .isEqualTo(1);
  }
}
