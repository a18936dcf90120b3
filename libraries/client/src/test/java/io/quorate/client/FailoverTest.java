package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// An [EtcdClient] whose first node fails. All others are one node, so that the client soon gives
/// up the first one and then has much time.
class FailoverTest {
  private static final Endpoint FIRST = new Endpoint("first", 1);
  private static final Endpoint SECOND = new Endpoint("second", 2);
  private static final int OTHERS = 19;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Bytes VALUE = Bytes.utf8("v");

  private final FakeNode first = new FakeNode();
  private final FakeNode second = new FakeNode();

  FailoverTest() throws IOException {}

  @AfterEach
  void close() {
    first.close();
    second.close();
  }

  @Test
  void a_write_without_a_connection_goes_to_the_next_node() {
    try (EtcdClient client = client(nowhere())) {
      assertThat(client.put(KEY, VALUE)).isInstanceOf(Outcome.Done.class);
      assertThat(client.endpoint()).isEqualTo(SECOND);
      assertThat(client.inKeyspace("orders").put(KEY, VALUE)).isInstanceOf(Outcome.Done.class);
    }
    assertThat(second.puts).hasSize(2);
  }

  /// The node accepts the connection and never says anything.
  @Test
  void a_write_does_not_wait_long_for_a_connection() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        EtcdClient client =
            client(
                SystemEnvironment.channelTo(new Endpoint("127.0.0.1", silent.getLocalPort()))
                    .build())) {
      assertThat(client.put(KEY, VALUE)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void a_write_that_may_have_been_executed_is_not_repeated() {
    first.refuseWritesWith(Status.UNAVAILABLE);
    try (EtcdClient client = client(first.connection())) {
      assertThat(client.put(KEY, VALUE)).isInstanceOf(Outcome.Unknown.class);
      assertThat(second.puts).isEmpty();

      assertThat(client.put(KEY, VALUE)).isInstanceOf(Outcome.Done.class);
      assertThat(first.puts).hasSize(1);
    }
  }

  /// Its machine may have died meanwhile, which only a new connection reveals before a write.
  @Test
  void a_node_that_was_not_used_for_long_is_connected_anew() {
    AtomicLong now = new AtomicLong();
    List<ManagedChannel> connections = List.of(first.connection(), second.connection());
    Environment environment =
        (Environment)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Environment.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "nanoTime" -> now.get();
                      case "connect" -> connections;
                      default -> method.invoke(Environment.system(), arguments);
                    });
    Nodes nodes = Nodes.of(environment, List.of(FIRST, SECOND), TIMEOUT);
    try (EtcdClient client = new EtcdClient(nodes, TIMEOUT)) {
      assertThat(client.put(KEY, VALUE)).isInstanceOf(Outcome.Done.class);
      CompletableFuture<Void> dropped = new CompletableFuture<>();
      nodes.awaitConnection(connections.get(0), TIMEOUT);
      connections
          .get(0)
          .notifyWhenStateChanged(ConnectivityState.READY, () -> dropped.complete(null));
      nodes.leave(0);
      nodes.leave(1);
      assertThat(dropped).isNotDone();

      nodes.leave(0);
      now.addAndGet(Duration.ofMinutes(1).toNanos());
      nodes.leave(1);
      assertThat(dropped).succeedsWithin(TIMEOUT);
      assertThat(client.put(KEY, VALUE)).isInstanceOf(Outcome.Done.class);
      assertThat(first.puts).hasSize(2);
    }
  }

  /// A busy machine can pause a thread before it starts a call, for longer than the client waits
  /// for a connection.
  @Test
  void a_write_that_begins_late_ends_with_an_outcome() {
    ClientInterceptor late =
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
              @Override
              public void start(Listener<R> listener, Metadata headers) {
                LockSupport.parkNanos(TIMEOUT.dividedBy(OTHERS).toNanos());
                super.start(listener, headers);
              }
            };
          }
        };
    try (EtcdClient client = client(first.connection(late))) {
      assertThat(client.put(KEY, VALUE)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void a_refusal_is_final() {
    first.refuseWritesWith(Status.INVALID_ARGUMENT);
    try (EtcdClient client = client(first.connection())) {
      assertThat(client.put(KEY, VALUE)).isInstanceOf(Outcome.Failed.class);
      assertThat(client.endpoint()).isEqualTo(FIRST);
    }
    assertThat(second.puts).isEmpty();
  }

  @Test
  void a_change_of_members_without_an_answer_is_not_repeated() {
    List<String> urls = List.of("http://10.0.0.4:2380");
    first.loseAnswers();
    try (EtcdClient client = client(first.connection())) {
      assertThatThrownBy(() -> client.addMember(urls))
          .isInstanceOf(EtcdException.class)
          .hasMessageStartingWith("first:1: UNAVAILABLE");
      assertThat(second.added).isEmpty();
      assertThat(client.addMember(urls).peerUrls()).isEqualTo(urls);
    }
  }

  @Test
  void a_read_is_answered_by_the_next_node() {
    first.becomeLearner();
    for (ManagedChannel connection : List.of(nowhere(), first.connection())) {
      try (EtcdClient client = client(connection)) {
        assertThat(client.get(KEY, ReadLevel.LINEARIZABLE).keyValues()).isEmpty();
      }
    }
    assertThat(second.ranges).hasSize(2);
  }

  @Test
  void a_slow_node_may_still_answer_a_read() {
    first.delayReads(Duration.ofSeconds(1));
    second.keepSilent();
    try (EtcdClient client = client(first.connection())) {
      assertThat(client.get(KEY, ReadLevel.LINEARIZABLE).keyValues()).isEmpty();
    }
    assertThat(second.ranges).isNotEmpty();
  }

  @Test
  void after_one_round_a_request_fails() {
    var nodes = new Nodes(List.of(FIRST, SECOND), List.of(nowhere(), nowhere()));
    try (EtcdClient client = new EtcdClient(nodes, TIMEOUT)) {
      assertThat(client.put(KEY, VALUE)).isInstanceOf(Outcome.Failed.class);
      assertThatThrownBy(() -> client.get(KEY, ReadLevel.LINEARIZABLE))
          .isInstanceOf(EtcdException.class);
    }
  }

  /// Such a status needs a real connection that closes at the right moment.
  @Test
  void a_connection_that_was_closed_without_a_reason_is_a_fault_of_the_node() {
    Status closed = Status.UNKNOWN.withCause(new ClosedChannelException());
    assertThat(Nodes.isFaultOfNode(closed)).isTrue();
    assertThat(Failure.of(closed).code()).isEqualTo("UNAVAILABLE");
    assertThat(Nodes.isFaultOfNode(Status.UNKNOWN)).isFalse();
  }

  private EtcdClient client(ManagedChannel toFirst) {
    List<Endpoint> endpoints = new ArrayList<>(List.of(FIRST));
    List<ManagedChannel> connections = new ArrayList<>(List.of(toFirst));
    for (int i = 0; i < OTHERS; i++) {
      endpoints.add(SECOND);
      connections.add(second.connection());
    }
    return new EtcdClient(new Nodes(endpoints, connections), TIMEOUT);
  }

  private static ManagedChannel nowhere() {
    return InProcessChannelBuilder.forName("nobody is here").directExecutor().build();
  }
}
