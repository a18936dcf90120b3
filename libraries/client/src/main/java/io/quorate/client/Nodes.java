package io.quorate.client;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.quorate.client.connection.Channels;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// The nodes of a cluster, with a connection to each. Requests go to the preferred node. A node
/// that fails loses that role to the next one. Nodes may be [added][#learn], and keep their
/// numbers.
final class Nodes implements AutoCloseable {
  /// gRPC pings only while calls are open. After this time without calls, a connection may lead to
  /// a machine that has died silently.
  private static final long UNUSED_NANOS_MAX = Duration.ofSeconds(10).toNanos();

  private final Environment environment;
  private final List<Endpoint> endpoints;
  private final List<ManagedChannel> connections;
  private final ReplicaRoutes routes;
  private final AtomicInteger preferred = new AtomicInteger();
  private final Map<Integer, Long> leftAtNanos = new ConcurrentHashMap<>();

  /// @param connections one for each endpoint
  Nodes(List<Endpoint> endpoints, List<ManagedChannel> connections) {
    this(Environment.system(), endpoints, connections);
  }

  private Nodes(
      Environment environment, List<Endpoint> endpoints, List<ManagedChannel> connections) {
    this.environment = environment;
    this.endpoints = new CopyOnWriteArrayList<>(endpoints);
    this.connections = new CopyOnWriteArrayList<>(connections);
    this.routes = new ReplicaRoutes(environment, this.endpoints, this.connections);
  }

  /// Connects with the first requests.
  ///
  /// @throws IllegalArgumentException if there is no endpoint, or the timeout is not positive
  /// @throws EtcdException if the client's certificate cannot be used
  static Nodes of(Environment environment, List<Endpoint> endpoints, Duration timeout) {
    if (endpoints.isEmpty() || timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException(
          "a client needs an endpoint and a positive timeout, not %s and %s"
              .formatted(endpoints, timeout));
    }
    return new Nodes(environment, endpoints, environment.connect(endpoints));
  }

  Environment environment() {
    return environment;
  }

  int count() {
    return endpoints.size();
  }

  /// Adds the node at an address that a member advertises, if that turns out to lead to this
  /// cluster.
  void learn(String url, long cluster) {
    routes.reach(url, endpoints.get(0), Long.toHexString(cluster), this::add);
  }

  private synchronized void add(Endpoint endpoint, ManagedChannel connection) {
    if (!connections.contains(connection)) {
      connections.add(connection); // before other threads count it
      endpoints.add(endpoint);
    }
  }

  Endpoint endpoint(int node) {
    return endpoints.get(node);
  }

  /// The connection to a node. The next request connects again if it was lost.
  ManagedChannel connection(int node) {
    ManagedChannel connection = connections.get(node);
    Channels.reconnect(connection);
    return connection;
  }

  /// The channel for the calls of a keyspace at a node, or at the replica that this node names.
  Channel inKeyspace(int node, String keyspace) {
    return routes.channel(node, keyspace);
  }

  /// How many attempts a request gets that begins at this node: one for each node, and another one
  /// if the first may go to a replica instead.
  int attempts(int first) {
    return routes.hasRoute(first) ? count() + 1 : count();
  }

  int preferred() {
    return preferred.get();
  }

  /// Prefers the next node, unless another request has changed the preferred one meanwhile.
  void leave(int node) {
    routes.forget(node);
    int next = (node + 1) % count();
    if (preferred.compareAndSet(node, next)) {
      long now = environment.nanoTime();
      leftAtNanos.put(node, now);
      if (now - leftAtNanos.getOrDefault(next, now) > UNUSED_NANOS_MAX) {
        // On a dead connection a write would time out as unknown. Open calls are not affected.
        connections.get(next).enterIdle();
      }
    }
  }

  /// How long a request may take at one node until the next one is asked.
  Duration attemptTimeout(Duration timeout) {
    return count() == 1 ? timeout : timeout.dividedBy(count() + 1);
  }

  /// Whether a node fails with this status although another one may answer.
  static boolean isFaultOfNode(Status status) {
    return switch (status.getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED -> true;
      case UNKNOWN -> isLostConnection(status);
      case FAILED_PRECONDITION -> Failure.of(status).reason() == Failure.Reason.LEARNER;
      default -> false;
    };
  }

  /// Whether a connection was closed before gRPC had noted why. It then uses the code `UNKNOWN`, as
  /// for errors of the server, instead of `UNAVAILABLE`.
  static boolean isLostConnection(Status status) {
    return status.getCause() instanceof ClosedChannelException;
  }

  boolean isClosed() {
    return connections.get(0).isShutdown();
  }

  @Override
  public void close() {
    connections.forEach(ManagedChannel::shutdownNow);
    routes.close();
  }

  /// Waits until requests can be sent to a node. Otherwise the deadline of a request would include
  /// the time to connect.
  ///
  /// @throws io.grpc.StatusRuntimeException if that takes longer
  void awaitConnection(ManagedChannel channel, Duration atMost) {
    long end = environment.nanoTime() + atMost.toNanos();
    ConnectivityState state = channel.getState(true);
    while (state != ConnectivityState.READY && state != ConnectivityState.TRANSIENT_FAILURE) {
      CompletableFuture<Void> changed = new CompletableFuture<>();
      channel.notifyWhenStateChanged(state, () -> changed.complete(null));
      try {
        if (!environment.await(changed, end - environment.nanoTime())) {
          throw Status.UNAVAILABLE
              .withDescription("no connection within " + Failure.seconds(atMost))
              .asRuntimeException();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw Status.CANCELLED.withCause(e).asRuntimeException();
      }
      state = channel.getState(true);
    }
  }
}
