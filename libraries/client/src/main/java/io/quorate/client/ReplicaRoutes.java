package io.quorate.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorate.api.archive.ArchivesGrpc;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.MemberListRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.lock.LockGrpc;
import io.quorate.client.connection.Channels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/// Takes the calls for a keyspace from a node that forwards them to the replica that this node
/// names. A replica is used only after it has answered with the id of the cluster, and only while
/// it is connected. So no call waits for an address that the client cannot reach.
///
/// Thread-safe.
final class ReplicaRoutes implements AutoCloseable {
  /// The id of the cluster in hexadecimal digits, and the client URLs of a replica.
  private static final Metadata.Key<String> HINT =
      Metadata.Key.of("quorate-replica", Metadata.ASCII_STRING_MARSHALLER);

  /// The time limit of a check, and the pause between checks that fail.
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

  /// Other services describe or change the member that gets the call.
  private static final Set<String> ROUTED_SERVICES =
      Set.of(
          KVGrpc.SERVICE_NAME,
          WatchGrpc.SERVICE_NAME,
          LeaseGrpc.SERVICE_NAME,
          LockGrpc.SERVICE_NAME,
          ElectionGrpc.SERVICE_NAME,
          ArchivesGrpc.SERVICE_NAME);

  /// @param node the given node whose calls take this route. The others remain as alternatives
  private record Route(int node, ManagedChannel replica) {}

  private final Environment environment;
  private final List<Endpoint> given;
  private final List<ManagedChannel> givenConnections;
  private final Map<String, Route> routes = new ConcurrentHashMap<>();

  // Guarded by this object's lock.
  private final Map<String, ManagedChannel> connectionsByAddress = new LinkedHashMap<>();
  private final Map<String, Long> nextCheckNanosByHint = new HashMap<>();
  private boolean isClosed;

  ReplicaRoutes(Environment environment, List<Endpoint> given, List<ManagedChannel> connections) {
    this.environment = environment;
    this.given = given;
    this.givenConnections = connections;
    for (int node = 0; node < given.size(); node++) {
      connectionsByAddress.put(given.get(node).toString(), connections.get(node));
    }
  }

  /// The channel for the calls of a keyspace at a given node.
  Channel channel(int node, String keyspace) {
    ManagedChannel usual = givenConnections.get(node);
    Channel routing =
        new Channel() {
          @Override
          public <Q, R> ClientCall<Q, R> newCall(
              MethodDescriptor<Q, R> method, CallOptions options) {
            return isRouted(method)
                ? withHints(connection(node, keyspace).newCall(method, options), node, keyspace)
                : usual.newCall(method, options);
          }

          @Override
          public String authority() {
            return usual.authority();
          }
        };
    return Channels.inKeyspace(routing, keyspace);
  }

  /// Leases are renewed only through the given nodes. A route ends with any failure, but an open
  /// stream of renewals would stay on it. A client that can reach none of its given nodes would
  /// then keep its place in the queue of a lock, never learn of its turn, and block all others.
  private static boolean isRouted(MethodDescriptor<?, ?> method) {
    return ROUTED_SERVICES.contains(method.getServiceName())
        && !method
            .getFullMethodName()
            .equals(LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName());
  }

  private ManagedChannel connection(int node, String keyspace) {
    Route route = routes.get(keyspace);
    if (route != null && route.node == node) {
      if (route.replica.getState(false) == ConnectivityState.READY) {
        return route.replica;
      }
      routes.remove(keyspace, route);
    }
    return givenConnections.get(node);
  }

  boolean hasRoute(int node) {
    return !routes.isEmpty() && routes.values().stream().anyMatch(route -> route.node == node);
  }

  /// A call of this node has failed, possibly at a replica.
  void forget(int node) {
    routes.values().removeIf(route -> route.node == node);
  }

  private <Q, R> ClientCall<Q, R> withHints(ClientCall<Q, R> call, int node, String keyspace) {
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<R> listener, Metadata sent) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onHeaders(Metadata headers) {
                String hint = headers.get(HINT);
                if (hint != null && takeCheck(hint)) {
                  check(hint, node, keyspace);
                }
                super.onHeaders(headers);
              }
            },
            sent);
      }
    };
  }

  private synchronized boolean takeCheck(String hint) {
    long now = environment.nanoTime();
    boolean isDue = now - nextCheckNanosByHint.getOrDefault(hint, now) >= 0;
    if (isDue) {
      nextCheckNanosByHint.put(hint, now + CHECK_INTERVAL.toNanos());
    }
    return isDue;
  }

  private void check(String hint, int node, String keyspace) {
    List<String> words = List.of(hint.split(" ", -1));
    for (String url : words.subList(1, words.size())) {
      reach(
          url,
          given.get(node),
          words.get(0),
          (endpoint, replica) -> confirm(hint, keyspace, new Route(node, replica)));
    }
  }

  /// Connects to an advertised address. In the client's network, it may belong to another cluster.
  ///
  /// @param model has the settings for the connection
  /// @param cluster its id in hexadecimal digits
  /// @param reached runs if a member of that cluster has answered
  void reach(
      String url, Endpoint model, String cluster, BiConsumer<Endpoint, ManagedChannel> reached) {
    CallOptions options =
        CallOptions.DEFAULT.withDeadline(environment.deadlineAfter(CHECK_INTERVAL.toNanos()));
    Endpoint endpoint = endpointAt(url, model).orElse(null);
    ManagedChannel connection = endpoint == null ? null : connect(endpoint).orElse(null);
    if (endpoint != null && connection != null) {
      Channels.reconnect(connection);
      UnaryCalls.send(
          connection.newCall(ClusterGrpc.getMemberListMethod(), options),
          MemberListRequest.getDefaultInstance(),
          members -> {
            if (Long.toHexString(members.getHeader().getClusterId()).equals(cluster)) {
              reached.accept(endpoint, connection);
            }
          },
          failure -> {});
    }
  }

  private synchronized void confirm(String hint, String keyspace, Route route) {
    nextCheckNanosByHint.remove(hint);
    routes.put(keyspace, route);
  }

  /// With the TLS settings, user and interceptors of a given endpoint; empty if the URL does not
  /// suit them.
  private static Optional<Endpoint> endpointAt(String url, Endpoint model) {
    try {
      Endpoint advertised = Endpoint.parse(url);
      if (advertised.tls().isPresent() != model.tls().isPresent()
          || (isThisMachine(advertised) && !isThisMachine(model))) {
        return Optional.empty();
      }
      return Optional.of(
          new Endpoint(
              advertised.host(),
              advertised.port(),
              model.tls(),
              model.credentials(),
              model.interceptors()));
    } catch (IllegalArgumentException e) {
      return Optional.empty(); // such as a Unix socket; the given node goes on forwarding
    }
  }

  private synchronized Optional<ManagedChannel> connect(Endpoint endpoint) {
    try {
      return isClosed
          ? Optional.empty()
          : Optional.of(
              connectionsByAddress.computeIfAbsent(
                  endpoint.toString(), address -> environment.connect(List.of(endpoint)).get(0)));
    } catch (IllegalArgumentException | EtcdException e) {
      return Optional.empty();
    }
  }

  private static boolean isThisMachine(Endpoint endpoint) {
    return endpoint.host().startsWith("127.")
        || List.of("localhost", "::1", "0.0.0.0", "::").contains(endpoint.host());
  }

  /// Closes the connections that this object has opened.
  @Override
  public void close() {
    List<ManagedChannel> opened;
    synchronized (this) {
      isClosed = true;
      opened = new ArrayList<>(connectionsByAddress.values());
    }
    opened.removeAll(givenConnections);
    opened.forEach(ManagedChannel::shutdownNow);
  }
}
