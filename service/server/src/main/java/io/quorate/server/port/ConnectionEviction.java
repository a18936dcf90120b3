package io.quorate.server.port;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.quorate.grpc.ClientHeadroom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reclaims memory when the clients' account is overdrawn. It closes the connections that hold most
/// until a quarter of the account is free. So a client that floods the server or does not read its
/// responses is affected first. Each closed connection is one of the tenant that holds most, so
/// many small connections do not displace another tenant. All other clients count as one tenant.
/// Thread-safe.
final class ConnectionEviction implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionEviction.class);
  private static final long WARNING_NANOS = 1_000_000_000;

  /// Marks a connection that is being closed. Its memory will soon be released, so no other
  /// connection is closed for it.
  private static final AttributeKey<Boolean> EVICTED =
      AttributeKey.valueOf(ConnectionEviction.class, "evicted");

  private record Holder(Channel connection, long bytes) {}

  private static final class Tenant {
    final PriorityQueue<Holder> largestFirst =
        new PriorityQueue<>(Comparator.comparingLong(Holder::bytes).reversed());
    long bytes;
  }

  private final long bytesMax;
  private final List<ConnectionLimit> limits;
  private long nextWarning = System.nanoTime();

  /// @param limits know all connections that share the account
  ConnectionEviction(long bytesMax, List<ConnectionLimit> limits) {
    this.bytesMax = bytesMax;
    this.limits = limits;
  }

  @Override
  public synchronized void run() {
    List<Holder> holders = holders();
    long kept = holders.stream().mapToLong(Holder::bytes).sum();
    if (kept <= bytesMax) {
      return;
    }
    PriorityQueue<Tenant> tenants = largestTenantFirst(holders);
    while (kept > bytesMax - bytesMax / 4) {
      Tenant tenant = tenants.remove();
      Holder largest = tenant.largestFirst.remove();
      tenant.bytes -= largest.bytes;
      tenants.add(tenant);
      kept -= largest.bytes;
      evict(largest);
    }
  }

  private static PriorityQueue<Tenant> largestTenantFirst(List<Holder> holders) {
    Map<String, Tenant> byKeyspace = new TreeMap<>();
    for (Holder holder : holders) {
      String keyspace =
          Objects.requireNonNullElse(holder.connection.attr(ClientHeadroom.TENANT).get(), "");
      Tenant tenant = byKeyspace.computeIfAbsent(keyspace, _ -> new Tenant());
      tenant.largestFirst.add(holder);
      tenant.bytes += holder.bytes;
    }
    PriorityQueue<Tenant> tenants =
        new PriorityQueue<>(Comparator.comparingLong(tenant -> -tenant.bytes));
    tenants.addAll(byKeyspace.values());
    return tenants;
  }

  private List<Holder> holders() {
    List<Holder> holders = new ArrayList<>();
    for (ConnectionLimit limit : limits) {
      for (Channel connection : limit.connections()) {
        if (!connection.hasAttr(EVICTED)) {
          holders.add(new Holder(connection, ConnectionLimit.accountOf(connection).bytes()));
        }
      }
    }
    return holders;
  }

  private void evict(Holder holder) {
    long now = System.nanoTime();
    if (now - nextWarning >= 0) {
      nextWarning = now + WARNING_NANOS;
      LOG.warn(
          "client connections use more than {} bytes: closed that of {}, which used {}",
          bytesMax,
          holder.connection.remoteAddress(),
          holder.bytes);
    }
    holder.connection.attr(EVICTED).set(true);
    ConnectionLimit.abort(holder.connection);
  }
}
