package io.quorate.server.port;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.util.AttributeKey;
import io.quorate.memory.Account;
import io.quorate.net.ConnectionLog;
import io.quorate.net.FailedAccepts;
import io.quorate.server.metrics.MetricSource;
import io.quorate.server.metrics.MetricsText;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits the number of client connections, so that enough file descriptors and memory remain for
/// the log, snapshots and peers. Further connections are closed as soon as they are accepted.
///
/// A single host can use at most three quarters of the connections. A client that leaks connections
/// therefore does not block clients on other hosts.
///
/// The [FileBudget] lowers the limit as the files of the data grow.
///
/// Each accepted connection gets a [part][#accountOf] of the clients' account until it is closed.
///
/// Can be shared by several ports, whose connections need different amounts of memory: each
/// connection takes a share of the [whole][#WHOLE], which is smaller where there can be more.
/// Thread-safe.
public final class ConnectionLimit implements MetricSource {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

  private static final long WHOLE = 1L << 60;
  private static final long HOST_MAX = WHOLE - WHOLE / 4;

  private static final AttributeKey<Account> ACCOUNT =
      AttributeKey.valueOf(ConnectionLimit.class, "account");

  private final Account clients;
  private final ConnectionLog failures = new ConnectionLog(LOG, System::nanoTime);
  private final int connectionsMax;
  private final Map<InetAddress, Host> byHost = new HashMap<>();
  private final Set<Channel> connections = new HashSet<>();
  private long taken;
  private int filesMax = Integer.MAX_VALUE;
  private boolean isCut;
  private long refused;

  /// Set when a connection is refused, and reset when half of the whole is free. Avoids repeated
  /// warnings.
  private boolean isReached;

  private static final class Host {
    /// The oldest first, without those that are being closed to free their files.
    private final SequencedSet<Channel> connections = new LinkedHashSet<>();

    private long taken;
  }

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

  /// A copy of the set of open connections.
  synchronized List<Channel> connections() {
    return List.copyOf(connections);
  }

  /// Closes a connection without a graceful shutdown of its protocol or of TLS.
  static void abort(Channel connection) {
    connection
        .eventLoop()
        .execute(() -> connection.unsafe().close(connection.unsafe().voidPromise()));
  }

  /// Sets how many file descriptors connections may take. Beyond `kept`, this closes the newest
  /// connections of the hosts that have the most.
  ///
  /// @param accepted up to this number, further connections are accepted
  void limitByFiles(int accepted, int kept) {
    List<Channel> excess = takeExcess(accepted, kept);
    if (!excess.isEmpty()) {
      failures.warn(
          "clients",
          "files",
          "closing %d client connections, because the data need their file descriptors; raise the limit of open files (ulimit -n, LimitNOFILE)"
              .formatted(excess.size()));
      excess.forEach(ConnectionLimit::abort);
    }
  }

  private synchronized List<Channel> takeExcess(int accepted, int kept) {
    filesMax = accepted;
    if (connections.size() <= kept) {
      return List.of();
    }
    Queue<Host> hosts =
        new PriorityQueue<>(Comparator.comparingInt(host -> -host.connections.size()));
    hosts.addAll(byHost.values());
    int open = hosts.stream().mapToInt(host -> host.connections.size()).sum();
    List<Channel> excess = new ArrayList<>();
    for (; open > kept; open--) {
      Host largest = hosts.remove();
      excess.add(largest.connections.removeLast());
      hosts.add(largest);
    }
    return excess;
  }

  /// Returns what accepts the connections of a port.
  ///
  /// @param max how many there can be if no other port has any
  Entrance entrance(int max) {
    return new Entrance(share(max));
  }

  private static long share(int max) {
    return Math.ceilDiv(WHOLE, max);
  }

  /// Handles accepted connections of a port before any other handler.
  @ChannelHandler.Sharable
  final class Entrance extends ChannelInboundHandlerAdapter {
    private final long share;

    private Entrance(long share) {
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
      Channel connection = (Channel) accepted;
      InetAddress host =
          connection.remoteAddress() instanceof InetSocketAddress remote
              ? remote.getAddress()
              : InetAddress.getLoopbackAddress();
      if (!enter(host, connection, share)) {
        connection.unsafe().closeForcibly();
        return;
      }
      connection.closeFuture().addListener(_ -> leave(host, connection, share));
      context.fireChannelRead(connection);
    }
  }

  /// Breaks all connections, now and in future. Their handlers cannot send anything before, not
  /// even a farewell of their protocol.
  public void cut() {
    cutNewConnections().forEach(ConnectionLimit::abort);
  }

  private synchronized List<Channel> cutNewConnections() {
    isCut = true;
    return connections();
  }

  private synchronized boolean enter(InetAddress address, Channel connection, long share) {
    if (isCut) {
      return false;
    }
    Host host = byHost.getOrDefault(address, new Host());
    boolean lacksFiles =
        connections.size() >= filesMax || host.connections.size() >= filesMax - filesMax / 4;
    if (lacksFiles || taken >= WHOLE || host.taken >= HOST_MAX) {
      refused++;
      if (!isReached) {
        isReached = true;
        LOG.warn(
            "refusing client connections: {} are open, {} of them from {}, and one host may take"
                + " 75 % of the limit; close unused connections. {}",
            connections.size(),
            host.connections.size(),
            address.getHostAddress(),
            lacksFiles
                ? "A higher limit of open files (ulimit -n, LimitNOFILE) allows more"
                : "At client ports, a higher QUORATE_MEMORY allows more");
      }
      return false;
    }
    connection.attr(ACCOUNT).set(clients.part());
    connections.add(connection);
    taken += share;
    host.connections.add(connection);
    host.taken += share;
    byHost.put(address, host);
    return true;
  }

  private synchronized void leave(InetAddress address, Channel connection, long share) {
    accountOf(connection).close();
    connections.remove(connection);
    taken -= share;
    byHost.computeIfPresent(
        address,
        (_, host) -> {
          host.connections.remove(connection);
          host.taken -= share;
          return host.taken == 0 ? null : host;
        });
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
        refused,
        "Client connections that were refused because there were too many.");
  }
}
