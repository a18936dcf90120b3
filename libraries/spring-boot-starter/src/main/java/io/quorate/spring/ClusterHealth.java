package io.quorate.spring;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.NodeStatus;
import io.quorate.client.ReadLevel;
import java.util.List;
import java.util.Map;

/// Whether the cluster serves a client, in terms that both versions of Spring Boot understand.
///
/// @param status `UP` or `DOWN`
record ClusterHealth(String status, Map<String, Object> details) {
  private static final Bytes KEY = Bytes.utf8("health");

  static ClusterHealth of(EtcdClient client) {
    try {
      read(client);
      NodeStatus node = client.status();
      return new ClusterHealth(
          node.errors().isEmpty() ? "UP" : "DOWN",
          Map.of("version", node.version(), "revision", node.revision(), "errors", node.errors()));
    } catch (EtcdException e) {
      return new ClusterHealth("DOWN", Map.of("errors", List.of(String.valueOf(e.getMessage()))));
    }
  }

  /// A linearizable read needs a majority. A user who may not read the key has got an answer, too.
  private static void read(EtcdClient client) {
    try {
      var unused = client.get(KEY, ReadLevel.LINEARIZABLE);
    } catch (EtcdException e) {
      if (!e.failure().code().equals("PERMISSION_DENIED")) {
        throw e;
      }
    }
  }
}
