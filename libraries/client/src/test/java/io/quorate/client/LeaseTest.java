package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.quorate.testsupport.SlowTest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class LeaseTest {
  private static final Endpoint FIRST = new Endpoint("first", 1);
  private static final Endpoint SECOND = new Endpoint("second", 2);

  /// The shortest that etcd has.
  private static final Duration TTL = Duration.ofSeconds(1);

  /// For leases that have to live: a busy machine may pause this process.
  private static final Duration LONG_TTL = Duration.ofSeconds(6);

  private final FakeLeaseNode.Cluster cluster = new FakeLeaseNode.Cluster();
  private final FakeLeaseNode first = new FakeLeaseNode(cluster);
  private final FakeLeaseNode second = new FakeLeaseNode(cluster);
  private final EtcdClient client =
      new EtcdClient(
          new Nodes(List.of(FIRST, SECOND), List.of(first.connection(), second.connection())),
          Duration.ofSeconds(10));

  LeaseTest() throws IOException {}

  @AfterEach
  void close() {
    client.close();
    first.close();
    second.close();
  }

  @Test
  void all_leases_are_renewed_over_one_stream() {
    try (Lease one = client.lease(LONG_TTL);
        Lease two = client.lease(LONG_TTL)) {
      await(() -> first.renewals.get() >= 4);
      assertThat(one.isAlive()).isTrue();
      assertThat(two.isAlive()).isTrue();
      assertThat(first.streams).hasValue(1);
    }
    await(() -> first.openStreams.get() == 0);
  }

  /// Java ends the futures of all programs in a process on one thread when their time is up.
  @Test
  void a_lease_is_renewed_while_a_callback_blocks_the_timeouts_of_futures() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    CompletableFuture<Void> late = new CompletableFuture<>();
    CompletableFuture<Void> callback = late.thenRun(end::join);
    var unusedTimeout = late.completeOnTimeout(null, 1, TimeUnit.MILLISECONDS);
    try {
      var unused = client.lease(LONG_TTL);
      await(() -> first.renewals.get() > 0);
      assertThat(callback).isNotDone();
    } finally {
      end.complete(null);
    }
  }

  @SlowTest
  @Test
  void the_next_node_renews_if_one_does_not_answer_in_time() {
    Lease lease = client.lease(LONG_TTL);
    first.keepSilent();
    await(() -> second.renewals.get() >= 2);
    assertThat(lease.isAlive()).isTrue();
    assertThat(lease.lost()).isNotDone();
  }

  /// For example, the system allows no more threads for a moment.
  @Test
  void a_lease_is_renewed_although_the_first_call_for_that_could_not_begin() {
    AtomicInteger failures = new AtomicInteger(1);
    ClientInterceptor failing =
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            if (method.getBareMethodName().equals("LeaseKeepAlive")
                && failures.getAndDecrement() > 0) {
              throw new OutOfMemoryError("no thread");
            }
            return next.newCall(method, options);
          }
        };
    try (EtcdClient alone =
        new EtcdClient(
            new Nodes(List.of(FIRST), List.of(first.connection(failing))),
            Duration.ofSeconds(10))) {
      var unused = alone.lease(LONG_TTL);
      await(() -> first.renewals.get() > 0);
    }
  }

  @Test
  void a_lease_that_is_not_renewed_is_lost() {
    Lease lease = client.lease(TTL);
    first.keepSilent();
    second.keepSilent();
    assertThat(lease.lost()).succeedsWithin(Duration.ofSeconds(10));
    assertThat(lease.isAlive()).isFalse();
  }

  /// The server counts from the moment at which it grants the lease.
  @Test
  void a_lease_ends_at_the_client_before_it_ends_at_the_server() {
    AtomicLong granted = new AtomicLong();
    first.beforeGrant(() -> {
      pause(Duration.ofMillis(500));
      granted.set(System.nanoTime());
    });
    Lease lease = client.lease(LONG_TTL);
    long now = System.nanoTime();
    assertThat(now + lease.remainingNanos()).isLessThan(granted.get() + LONG_TTL.toNanos());
  }

  @Test
  void a_lease_that_someone_else_has_revoked_is_lost() {
    Lease lease = client.lease(LONG_TTL);
    Lease other = client.lease(LONG_TTL);
    cluster.leases.remove(lease.id());
    assertThat(lease.lost()).succeedsWithin(Duration.ofSeconds(10));
    assertThat(other.isAlive()).isTrue();
  }

  @Test
  void closing_revokes_a_lease() {
    Lease lease = client.lease(TTL);
    assertThat(cluster.leases).containsKey(lease.id());
    lease.close();
    lease.close();
    assertThat(cluster.leases).isEmpty();
    assertThat(lease.isAlive()).isFalse();
    assertThat(lease.lost()).as("nothing was lost").isCompletedExceptionally();
  }

  @Test
  void a_lease_lasts_for_whole_seconds() {
    assertThat(client.lease(Duration.ofMillis(1)).ttl()).isEqualTo(TTL);
    assertThat(client.lease(Duration.ofMillis(1999)).ttl()).isEqualTo(Duration.ofSeconds(2));
    assertThatThrownBy(() -> client.lease(Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static final class Deadlines implements ClientInterceptor {
    final List<Deadline> all = new CopyOnWriteArrayList<>();

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      Optional.ofNullable(options.getDeadline()).ifPresent(all::add);
      return next.newCall(method, options);
    }
  }

  @Test
  void the_timeout_covers_all_repetitions_of_a_call() {
    Deadlines deadlines = new Deadlines();
    try (EtcdClient alone =
        new EtcdClient(
            new Nodes(List.of(FIRST), List.of(first.connection(deadlines))),
            Duration.ofSeconds(10))) {
      first.refuse(2);
      Lease lease = alone.lease(TTL.multipliedBy(60));
      assertThat(deadlines.all).hasSize(3).containsOnly(deadlines.all.get(0));
      deadlines.all.clear();
      first.refuse(2);
      lease.close();
      assertThat(deadlines.all).hasSize(3).containsOnly(deadlines.all.get(0));
    }
    assertThat(cluster.leases).isEmpty();
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      pause(Duration.ofMillis(1));
    }
  }

  private static void pause(Duration time) {
    try {
      TimeUnit.NANOSECONDS.sleep(time.toNanos());
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
