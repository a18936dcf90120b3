package io.quorate.server.port;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;

/// Connections in groups, such as those of each host. Not thread-safe.
final class ConnectionsByKey<K> {
  static final class Group {
    /// The oldest first.
    final SequencedSet<ClientConnection> connections = new LinkedHashSet<>();

    /// The sum of their shares.
    long taken;
  }

  private final Map<K, Group> groups = new HashMap<>();

  /// Empty for an unknown key.
  Group of(K key) {
    return groups.getOrDefault(key, new Group());
  }

  Map<K, Group> all() {
    return groups;
  }

  void add(K key, ClientConnection connection) {
    Group group = groups.computeIfAbsent(key, _ -> new Group());
    group.connections.add(connection);
    group.taken += connection.share;
  }

  /// Returns whether the connection was there.
  boolean remove(K key, ClientConnection connection) {
    Group group = groups.get(key);
    if (group == null || !group.connections.remove(connection)) {
      return false;
    }
    group.taken -= connection.share;
    if (group.connections.isEmpty()) {
      groups.remove(key);
    }
    return true;
  }
}
