package io.quorate.server.port;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.util.AttributeKey;
import io.quorate.bytes.ControlCharacters;
import io.quorate.grpc.ClientHeadroom;
import io.quorate.memory.Account;
import io.quorate.net.ConnectionLog;
import io.quorate.net.FailedAccepts;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.base.metrics.MetricsText.Kind;
import io.quorate.server.base.rpc.MemoryHolder;
import io.quorate.server.call.activity.TenantConnections;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits the number of client connections, so that enough file descriptors and memory remain for
/// the log, snapshots and peers. Further connections are closed as soon as they are accepted.
///
/// A single host can use at most three quarters of the connections. A client that leaks connections
/// therefore does not block clients on other hosts.
///
/// If the cluster has several tenants, the last eighth of both limits is a reserve for operators,
/// probes, and connections whose tenant is not known yet. Beyond that, the tenant with the most
/// connections loses its newest one. Strangers and operators are a tenant each, and lose their
/// oldest one, so that the next of them always gets in.
///
/// The [FileBudget] lowers the limit as the files of the data grow.
///
/// Each accepted connection gets a [part][#accountOf] of the clients' account until it is closed.
///
/// Can be shared by several ports, whose connections need different amounts of memory: each
/// connection takes a share of the [whole][#WHOLE], which is smaller where there can be more.
/// Thread-safe.
public final class ConnectionLimit implements MetricSource, TenantConnections {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

  private static final long WHOLE = 1L << 60;
  private static final long HOST_MAX = WHOLE - WHOLE / 4;

  private static final AttributeKey<Account> ACCOUNT =
      AttributeKey.valueOf(ConnectionLimit.class, "account");

  private final Account clients;
  private final ConnectionLog failures = new ConnectionLog(LOG, System::nanoTime);
  private final int connectionsMax;

  /// These three lack the connections that are being closed to make room.
  private final Set<ClientConnection> connections = new HashSet<>();

  private final ConnectionsByKey<InetAddress> byHost = new ConnectionsByKey<>();
  private final ConnectionsByKey<String> byTenant = new ConnectionsByKey<>();
  private volatile BooleanSupplier hasTenants = () -> false;
  private long taken;
  private int filesMax = Integer.MAX_VALUE;
  private boolean isCut;
  private long refused;
  private long displaced;

  /// Set when a connection is refused, and reset when half of the whole is free. Avoids repeated
  /// warnings.
  private boolean isReached;

  /// @param connectionsMax how many connections of most ports there can be
  /// @param clients the account of all clients
  ConnectionLimit(int connectionsMax, Account clients) {
    this.connectionsMax = connectionsMax;
    this.clients = clients;
  }

  /// The account of a connection that an [Entrance] has accepted.
  static Account accountOf(Channel connection) {
    return connection.attr(ACCOUNT).get();
  }

  /// Sets what tells whether the cluster has several tenants.
  public void keepReserveIf(BooleanSupplier condition) {
    hasTenants = condition;
  }

  boolean keepsReserve() {
    return hasTenants.getAsBoolean();
  }

  /// A copy of the set of open connections.
  synchronized List<ClientConnection> connections() {
    return List.copyOf(connections);
  }

  @Override
  public synchronized Map<String, List<InetAddress>> hostsByKeyspace() {
    Map<String, List<InetAddress>> hosts = new HashMap<>();
    byTenant
        .all()
        .forEach((name, tenant) -> {
          if (MemoryHolder.isKeyspace(name)) {
            hosts.put(name, tenant.connections.stream().map(each -> each.host).toList());
          }
        });
    return hosts;
  }

  /// Sets how many file descriptors connections may take. Beyond `kept`, this closes the newest
  /// connections of the tenants, or else the hosts, that have the most.
  ///
  /// @param accepted up to this number, further connections are accepted
  void limitByFiles(int accepted, int kept) {
    List<ClientConnection> excess = takeExcess(accepted, kept);
    if (!excess.isEmpty()) {
      failures.warn(
          "clients",
          "files",
          "closing %d client connections, because the data need their file descriptors; raise the limit of open files (ulimit -n, LimitNOFILE)"
              .formatted(excess.size()));
      excess.forEach(ClientConnection::evict);
    }
  }

  private synchronized List<ClientConnection> takeExcess(int accepted, int kept) {
    filesMax = accepted;
    if (connections.size() <= kept) {
      return List.of();
    }
    Queue<ConnectionsByKey.Group> groups =
        new PriorityQueue<>(Comparator.comparingInt(group -> -group.connections.size()));
    groups.addAll((hasTenants.getAsBoolean() ? byTenant : byHost).all().values());
    List<ClientConnection> excess = new ArrayList<>();
    while (connections.size() > kept) {
      ConnectionsByKey.Group largest = groups.remove();
      excess.add(largest.connections.getLast());
      remove(excess.getLast());
      groups.add(largest);
    }
    return Collections.unmodifiableList(excess);
  }

  /// Returns what accepts the connections of a port.
  ///
  /// @param max how many there can be if no other port has any
  Entrance entrance(int max) {
    return entrance(max, MemoryHolder.STRANGER);
  }

  /// As [#entrance(int)], for a port whose clients are all of one keyspace.
  Entrance entrance(int max, String tenant) {
    return new Entrance(share(max), tenant);
  }

  private static long share(int max) {
    return Math.ceilDiv(WHOLE, max);
  }

  /// Handles accepted connections of a port before any other handler.
  @ChannelHandler.Sharable
  final class Entrance extends ChannelInboundHandlerAdapter {
    private final long share;
    private final String tenant;

    private Entrance(long share, String tenant) {
      this.tenant = tenant;
      this.share = share;
    }

    /// Creates listening channels whose connections are limited.
    ChannelFactory<ServerChannel> listening(Class<? extends ServerChannel> type) {
      ChannelFactory<? extends ServerChannel> factory = new ReflectiveChannelFactory<>(type);
      return () -> {
        ServerChannel channel = factory.newChannel();
        channel.pipeline().addLast(this, new FailedAccepts(failures));
        return channel;
      };
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      Channel channel = (Channel) accepted;
      InetAddress host =
          channel.remoteAddress() instanceof InetSocketAddress remote
              ? remote.getAddress()
              : InetAddress.getLoopbackAddress();
      ClientConnection connection = new ClientConnection(channel, host, share, clients.part());
      connection.setTenant(tenant);
      if (!enter(connection)) {
        channel.unsafe().closeForcibly();
        return;
      }
      channel.attr(ACCOUNT).set(connection.account);
      channel.attr(ClientHeadroom.TENANT).set(keyspace -> assign(connection, keyspace));
      channel.closeFuture().addListener(_ -> leave(connection));
      context.fireChannelRead(channel);
      keepReserve(host);
    }
  }

  private void assign(ClientConnection connection, String keyspace) {
    if (!connection.tenant().equals(keyspace)) {
      move(connection, keyspace);
      keepReserve(connection.host);
    }
  }

  private synchronized void move(ClientConnection connection, String keyspace) {
    if (byTenant.remove(connection.tenant(), connection)) {
      byTenant.add(keyspace, connection);
    }
    connection.setTenant(keyspace);
  }

  private void keepReserve(InetAddress host) {
    if (hasTenants.getAsBoolean()) {
      takeFromLargestTenant(host)
          .ifPresent(connection -> {
            failures.warn(
                "clients",
                "tenant",
                "closing connections of %s, the largest holder, to keep room for others; close unused connections, or raise QUORATE_MEMORY and the limit of open files"
                    .formatted(describe(connection.tenant())));
            connection.evict();
          });
    }
  }

  private static String describe(String tenant) {
    return switch (tenant) {
      case MemoryHolder.STRANGER -> "clients that have shown no rights";
      case MemoryHolder.OPERATOR -> "root";
      default -> "keyspace " + ControlCharacters.escape(tenant);
    };
  }

  /// Nothing if the reserve is free.
  private synchronized Optional<ClientConnection> takeFromLargestTenant(InetAddress address) {
    ConnectionsByKey.Group host = byHost.of(address);
    boolean isAllShort = isInReserve(taken, WHOLE) || isInReserve(connections.size(), filesMax);
    if (!isAllShort
        && !isInReserve(host.taken, HOST_MAX)
        && !isInReserve(host.connections.size(), hostFilesMax())) {
      return Optional.empty();
    }
    ConnectionsByKey<String> tenants = byTenant;
    if (!isAllShort) {
      tenants = new ConnectionsByKey<>();
      for (ClientConnection connection : host.connections) {
        tenants.add(connection.tenant(), connection);
      }
    }
    Optional<ClientConnection> victim =
        tenants.all().entrySet().stream()
            .max(Comparator.comparingLong(tenant -> tenant.getValue().taken))
            .map(largest ->
                MemoryHolder.isKeyspace(largest.getKey())
                    ? largest.getValue().connections.getLast()
                    : largest.getValue().connections.getFirst());
    victim.ifPresent(connection -> {
      remove(connection);
      displaced++;
    });
    return victim;
  }

  private static boolean isInReserve(long used, long max) {
    return used > max - max / 8;
  }

  private int hostFilesMax() {
    return filesMax - filesMax / 4;
  }

  /// Breaks all connections, now and in future. Their handlers cannot send anything before, not
  /// even a farewell of their protocol.
  public void cut() {
    cutNewConnections().forEach(ClientConnection::evict);
  }

  private synchronized List<ClientConnection> cutNewConnections() {
    isCut = true;
    return connections();
  }

  private synchronized boolean enter(ClientConnection connection) {
    if (isCut) {
      return false;
    }
    ConnectionsByKey.Group host = byHost.of(connection.host);
    boolean lacksFiles =
        connections.size() >= filesMax || host.connections.size() >= hostFilesMax();
    if (lacksFiles || taken >= WHOLE || host.taken >= HOST_MAX) {
      refused++;
      if (!isReached) {
        isReached = true;
        LOG.warn(
            "refusing client connections: {} are open, {} of them from {}, and one host may take"
                + " 75 % of the limit; close unused connections. {}",
            connections.size(),
            host.connections.size(),
            connection.host.getHostAddress(),
            lacksFiles
                ? "A higher limit of open files (ulimit -n, LimitNOFILE) allows more"
                : "At client ports, a higher QUORATE_MEMORY allows more");
      }
      return false;
    }
    connections.add(connection);
    taken += connection.share;
    byHost.add(connection.host, connection);
    byTenant.add(connection.tenant(), connection);
    return true;
  }

  private void leave(ClientConnection connection) {
    connection.account.close();
    remove(connection);
  }

  private synchronized void remove(ClientConnection connection) {
    if (connections.remove(connection)) {
      taken -= connection.share;
      var _ = byHost.remove(connection.host, connection);
      var _ = byTenant.remove(connection.tenant(), connection);
    }
    isReached &= taken > WHOLE / 2 || connections.size() > filesMax / 2;
  }

  @Override
  public synchronized void writeTo(MetricsText text) {
    text.gauge("quorate_client_connections", connections.size(), "Open client connections.");
    text.gauge(
        "quorate_client_connections_max",
        Math.min(
            filesMax,
            connections.size() + Math.ceilDiv(Math.max(0, WHOLE - taken), share(connectionsMax))),
        "Maximum number of client connections.");
    text.counter(
        "quorate_client_connections_refused_total",
        refused + displaced,
        "Client connections that were refused or closed because there were too many.");
    text.family(
        "quorate_keyspace_connections", Kind.GAUGE, "Open client connections of each tenant.");
    new TreeMap<>(byTenant.all())
        .forEach((name, tenant) -> {
          if (MemoryHolder.isKeyspace(name)) {
            text.sample(tenant.connections.size(), "keyspace", name);
          }
        });
  }
}
