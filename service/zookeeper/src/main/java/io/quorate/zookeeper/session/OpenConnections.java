package io.quorate.zookeeper.session;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The connections of the ports, of which each host may have a limited number. Thread-safe.
public final class OpenConnections {
  private final int perHostMax;
  private final Map<InetAddress, Set<ClientConnection>> byHost = new LinkedHashMap<>();

  /// @param perHostMax 0 for any number
  public OpenConnections(int perHostMax) {
    this.perHostMax = perHostMax == 0 ? Integer.MAX_VALUE : perHostMax;
  }

  /// Adds a connection until it is closed.
  ///
  /// @return false if its host has too many
  public synchronized boolean add(ClientConnection connection) {
    Set<ClientConnection> ofHost =
        byHost.computeIfAbsent(connection.host(), _ -> new LinkedHashSet<>());
    if (ofHost.size() >= perHostMax) {
      return false;
    }
    ofHost.add(connection);
    connection.whenClosed(() -> remove(connection));
    return true;
  }

  private synchronized void remove(ClientConnection connection) {
    byHost.computeIfPresent(
        connection.host(),
        (_, ofHost) -> ofHost.remove(connection) && ofHost.isEmpty() ? null : ofHost);
  }

  public synchronized List<ClientConnection> all() {
    return byHost.values().stream().flatMap(Set::stream).toList();
  }

  public synchronized int count() {
    return byHost.values().stream().mapToInt(Set::size).sum();
  }
}
