package io.quorate.net;

import static java.nio.charset.StandardCharsets.UTF_8;

/// The identity that a node sends in its handshake. All 64-bit values are valid.
///
/// @param cluster the id of the node's cluster
/// @param node the id of the node in that cluster
/// @param incarnation a random number, drawn when the node's storage was created. It distinguishes
///   a node that has lost its storage from the one that made promises before
/// @param clusterSettings settings that were fixed when the cluster was created and must be equal
///   on all nodes, as text of up to 64 bytes of UTF-8
public record NodeIdentity(long cluster, long node, long incarnation, String clusterSettings) {
  static final int SETTINGS_BYTES_MAX = 64;

  /// That of a server that has no data yet, and refuses every hello.
  public static final NodeIdentity NONE = new NodeIdentity(0, 0, 0);

  public NodeIdentity {
    int length = clusterSettings.getBytes(UTF_8).length;
    if (length > SETTINGS_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the cluster settings have %d bytes, allowed are %d"
              .formatted(length, SETTINGS_BYTES_MAX));
    }
  }

  /// A node of a cluster without such settings.
  public NodeIdentity(long cluster, long node, long incarnation) {
    this(cluster, node, incarnation, "");
  }

  /// For log and error messages; the numbers are hexadecimal.
  @Override
  public String toString() {
    return "node %x of cluster %x, incarnation %x".formatted(node, cluster, incarnation);
  }
}
