package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.LeaderLatch;
import io.quorate.client.ReadLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The leader latch of the client, at a real server.
@Timeout(60)
class LeaderLatchTest {
  private static final String NAME = "scheduler";
  private static final Duration TTL = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofSeconds(3);

  @RegisterExtension static final QuorateServer SERVER = QuorateServer.start();

  private final EtcdClient client = SERVER.client();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final List<LeaderLatch> latches = new CopyOnWriteArrayList<>();

  @AfterEach
  void reset() {
    latches.forEach(LeaderLatch::close);
    SERVER.reset();
  }

  @Test
  void closing_reports_the_loss_and_then_passes_the_leadership_on() throws Exception {
    LeaderLatch first = join(client, "a", TTL);
    expect("a gained");
    long token = first.fencingToken().orElseThrow();
    assertThat(client.leader(Bytes.utf8(NAME)).orElseThrow().createRevision()).isEqualTo(token);
    LeaderLatch second = join(client, "b", TTL);
    awaitCandidates(2);
    assertThat(second.isLeader()).isFalse();
    first.close();
    assertThat(events.poll()).isEqualTo("a lost");
    expect("b gained");
    assertThat(first.fencingToken()).isEmpty();
    assertThat(second.fencingToken().orElseThrow()).isGreaterThan(token);
  }

  @Test
  void a_latch_that_is_closed_while_it_waits_leaves_the_queue_silently() throws Exception {
    join(client, "a", TTL);
    expect("a gained");
    LeaderLatch second = join(client, "b", TTL);
    awaitCandidates(2);
    second.close();
    assertThat(candidates()).isOne();
    assertThat(events).isEmpty();
  }

  @Test
  void a_leader_that_yields_queues_behind_the_others() throws Exception {
    LeaderLatch first = join(client, "a", TTL);
    expect("a gained");
    LeaderLatch second = join(client, "b", TTL);
    awaitCandidates(2);
    first.yieldLeadership();
    assertThat(first.isLeader()).isFalse();
    expect("a lost", "b gained");
    second.close();
    expect("b lost", "a gained");
  }

  @Test
  void it_campaigns_again_after_its_key_was_deleted_and_calls_from_one_thread() throws Exception {
    LeaderLatch latch = join(client, "a", TTL);
    expect("a gained");
    long token = latch.fencingToken().orElseThrow();
    client.deletePrefix(Bytes.utf8(NAME)).orElseThrow();
    expect("a lost", "a gained");
    assertThat(latch.fencingToken().orElseThrow()).isGreaterThan(token);
    latch.close();
    assertThat(threads).hasSize(1);
  }

  @Test
  void a_leader_that_cannot_renew_its_lease_steps_down_while_the_lease_lasts() throws Exception {
    Endpoint cutOff = SERVER.endpoint().withInterceptors(new WithoutRenewals());
    try (EtcdClient failing = EtcdClient.of(cutOff, TTL);
        LeaderLatch first = join(failing, "a", SHORT)) {
      expect("a gained");
      join(client, "b", TTL);
      expect("a lost", "b gained");
      assertThat(first.isLeader()).isFalse();
    }
  }

  @Test
  void it_campaigns_again_after_an_outage() throws Exception {
    try (EtcdClient own = EtcdClient.of(SERVER.endpoint(), Duration.ofSeconds(1));
        LeaderLatch latch = join(own, "a", SHORT)) {
      expect("a gained");
      SERVER.nodes().get(0).kill();
      expect("a lost");
      SERVER.nodes().get(0).start();
      expect("a gained");
      assertThat(latch.isLeader()).isTrue();
    }
  }

  @Test
  void a_listener_that_fails_costs_one_term_and_one_may_close_the_latch() throws Exception {
    CompletableFuture<LeaderLatch> latch = new CompletableFuture<>();
    LeaderLatch.Listener failingOnce =
        new Recorder("a") {
          private boolean hasFailed;

          @Override
          public void gained(long fencingToken) {
            super.gained(fencingToken);
            if (!hasFailed) {
              hasFailed = true;
              throw new IllegalStateException("expected by the test");
            }
            latch.join().close();
          }
        };
    latch.complete(client.leaderLatch(NAME, Bytes.EMPTY, TTL, failingOnce));
    expect("a gained", "a lost", "a gained", "a lost");
    awaitCandidates(0);
  }

  @Test
  void it_campaigns_again_after_a_checked_exception_as_from_a_listener_in_kotlin()
      throws Exception {
    LeaderLatch.Listener failing =
        new Recorder("a") {
          @Override
          public void gained(long fencingToken) {
            super.gained(fencingToken);
            throwUndeclared(new IOException("expected by the test"));
          }
        };
    latches.add(client.leaderLatch(NAME, Bytes.EMPTY, TTL, failing));

    expect("a gained", "a lost");
    assertThat(events.poll(10, TimeUnit.SECONDS)).isEqualTo("a gained");
  }

  @SuppressWarnings("unchecked")
  private static <E extends Exception> void throwUndeclared(Exception exception) throws E {
    throw (E) exception;
  }

  @Test
  void a_time_that_is_not_positive_is_refused() {
    assertThatIllegalArgumentException().isThrownBy(() -> join(client, "a", Duration.ZERO));
  }

  private LeaderLatch join(EtcdClient through, String who, Duration ttl) {
    LeaderLatch latch = through.leaderLatch(NAME, Bytes.utf8(who), ttl, new Recorder(who));
    latches.add(latch);
    return latch;
  }

  private void expect(String... expected) throws InterruptedException {
    for (String each : expected) {
      assertThat(events.take()).isEqualTo(each);
    }
  }

  private long candidates() {
    return client.getPrefix(Bytes.utf8(NAME), ReadLevel.LINEARIZABLE).count();
  }

  private void awaitCandidates(int count) throws InterruptedException {
    while (candidates() != count) {
      Thread.sleep(10);
    }
  }

  private class Recorder implements LeaderLatch.Listener {
    private final String who;

    Recorder(String who) {
      this.who = who;
    }

    @Override
    public void gained(long fencingToken) {
      threads.add(Thread.currentThread());
      events.add(who + " gained");
    }

    @Override
    public void lost() {
      threads.add(Thread.currentThread());
      events.add(who + " lost");
    }
  }

  /// Drops the renewals of leases.
  private static final class WithoutRenewals implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void sendMessage(Q message) {
          if (!(message instanceof LeaseKeepAliveRequest)) {
            super.sendMessage(message);
          }
        }
      };
    }
  }
}
