package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A program may close the client, and end, as soon as a call has failed. So the client must have
/// left the queue by then. The node refuses the first request to revoke its lease.
@Timeout(20)
class LockQueueTest {
  private static final Bytes NAME = Bytes.utf8("printer");
  private static final Duration TTL = Duration.ofMinutes(1);

  private final FakeLeaseNode.Cluster cluster = new FakeLeaseNode.Cluster();
  private final FakeLeaseNode node = new FakeLeaseNode(cluster);
  private final EtcdClient client =
      new EtcdClient(
          new Nodes(List.of(new Endpoint("node", 1)), List.of(node.connection())),
          Duration.ofSeconds(10));

  LockQueueTest() throws IOException {}

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  @Test
  void an_interrupted_client_has_left_the_queue() {
    Thread caller = Thread.currentThread();
    node.onTxn(answer -> {
      node.refuse(1);
      caller.interrupt();
    });
    assertThatThrownBy(() -> client.lock(NAME, TTL)).isInstanceOf(InterruptedException.class);
    assertThat(cluster.leases).isEmpty();
    assertThatThrownBy(() -> client.campaign(NAME, NAME, TTL))
        .isInstanceOf(InterruptedException.class);
    assertThat(cluster.leases).isEmpty();
  }

  @Test
  void a_client_that_gets_an_error_has_left_the_queue() {
    node.onTxn(answer -> {
      node.refuse(1);
      answer.onError(Status.PERMISSION_DENIED.asRuntimeException());
    });
    assertThatThrownBy(() -> client.lock(NAME, TTL)).isInstanceOf(EtcdException.class);
    assertThat(cluster.leases).isEmpty();
  }

  @Test
  void a_lease_that_is_granted_after_the_program_has_given_up_is_revoked() {
    node.refuse(1);
    client.leaseAsync(TTL).complete(null);
    while (cluster.revoked.get() == 0) {
      Thread.onSpinWait();
    }
    assertThat(cluster.leases).isEmpty();
  }

  @Test
  void try_lock_keeps_its_time_if_no_lease_is_granted() throws Exception {
    node.refuse(Integer.MAX_VALUE);
    givesUpInTimeAndLeavesLater();
  }

  @Test
  void try_lock_keeps_its_time_if_it_can_neither_enter_nor_leave_the_queue() throws Exception {
    node.onTxn(answer -> node.refuse(Integer.MAX_VALUE));
    givesUpInTimeAndLeavesLater();
  }

  private void givesUpInTimeAndLeavesLater() throws InterruptedException {
    long start = System.nanoTime();
    assertThat(client.javaLock("printer", TTL).tryLock(200, TimeUnit.MILLISECONDS)).isFalse();
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(8));
    node.refuse(0);
    while (cluster.revoked.get() == 0) {
      Thread.sleep(10);
    }
    assertThat(cluster.leases).isEmpty();
  }
}
