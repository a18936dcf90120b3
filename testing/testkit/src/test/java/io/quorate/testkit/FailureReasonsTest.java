package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Failure.Reason;
import io.quorate.client.Lease;
import io.quorate.client.Lock;
import io.quorate.client.ReadLevel;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The client recognizes the texts of a real server, of gRPC, and its own.
@Timeout(60)
class FailureReasonsTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Duration TTL = Duration.ofMinutes(1);

  @RegisterExtension static final QuorateServer SERVER = QuorateServer.start();

  private final EtcdClient client = SERVER.client();

  @Test
  void refused_requests_have_their_reasons() {
    long revision = client.put(KEY, KEY).orElseThrow().revision();
    client.compact(revision).orElseThrow();
    fails(Reason.COMPACTED, () -> client.compact(revision).orElseThrow());
    fails(Reason.FUTURE_REVISION, () -> client.compact(revision + 100).orElseThrow());
    fails(Reason.CONFLICT, () -> client.deleteIfUnchanged(KEY, revision + 1).orElseThrow());
    fails(
        Reason.REQUEST_TOO_LARGE,
        () -> client.put(KEY, Bytes.wrap(new byte[1_600_000])).orElseThrow());
    fails(Reason.KEYSPACE_NOT_FOUND, () -> client.inKeyspace("none").put(KEY, KEY).orElseThrow());
  }

  @Test
  void leases_and_locks_have_their_reasons() throws Exception {
    Lease lease = client.lease(TTL);
    var again = LeaseGrantRequest.newBuilder().setID(lease.id()).setTTL(60).build();
    fails(Reason.ALREADY_EXISTS, () -> client.call(LeaseGrpc.getLeaseGrantMethod(), again));
    lease.close();
    fails(Reason.LEASE_NOT_FOUND, () -> client.put(KEY, KEY, lease).orElseThrow());
    Lock lock = client.lock(KEY, TTL);
    lock.close();
    fails(Reason.LOCK_LOST, () -> lock.put(KEY, KEY).orElseThrow());
  }

  @Test
  void a_closed_client_is_no_temporary_failure() {
    EtcdClient closed = EtcdClient.of(SERVER.endpoint(), TTL);
    closed.close();
    fails(Reason.CANCELLED, () -> closed.get(KEY, ReadLevel.LINEARIZABLE));
  }

  private static void fails(Reason reason, ThrowingCallable request) {
    assertThatThrownBy(request)
        .isInstanceOfSatisfying(
            EtcdException.class,
            e -> {
              assertThat(e.reason()).as(e.getMessage()).isEqualTo(reason);
              assertThat(e.isTemporary()).isFalse();
            });
  }
}
