package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// ZooKeeper's quotas: limits for a node and everything below it. Clients keep them in ordinary
/// nodes:
///
/// | node | data |
/// | --- | --- |
/// | `/zookeeper/quota/a/zookeeper_limits` | the [QuotaLimits] of `/a` |
/// | `/zookeeper/quota/a/zookeeper_stats` | the [QuotaUsage] of `/a`, whatever was written there |
///
/// The usage is not stored: the store knows how many keys a range has, and how long their values
/// are. So a quota costs nothing while nodes change below it, and takes effect at once for a tree
/// of any size.
///
/// As in ZooKeeper, only the quota of the nearest node counts, and a request with several changes
/// is compared with the usage before it.
final class Quotas {
  private static final String FOLDER = "/zookeeper/quota";
  private static final Bytes FIRST = TreeKeys.firstChild(FOLDER);
  private static final String LIMITS = "/zookeeper_limits";
  private static final String USAGE = "/zookeeper_stats";

  private Quotas() {}

  /// The path with the quota that a node describes; null if it is not such a node.
  ///
  /// @param name the end of the node's path
  private static @Nullable String limited(String path, String name) {
    int end = path.length() - name.length();
    return end > FOLDER.length() && path.startsWith(FOLDER + "/") && path.endsWith(name)
        ? path.substring(FOLDER.length(), end)
        : null;
  }

  /// Notes the limits in a node that was written, so that they are always in memory.
  ///
  /// @param haveEffect whether all members know quotas
  static void written(Bytes node, NodeValue value, boolean haveEffect, TreeStore store) {
    String path = node.startsWith(FIRST) ? limited(node.toUtf8(), LIMITS) : null;
    if (path != null) {
      forget(path, store);
      if (haveEffect) {
        store.put(key(path, value.data()), Bytes.EMPTY, 0);
      }
    }
  }

  /// The key that notes the limits in a znode; empty if it is not such a znode.
  static Optional<Bytes> keyOfLimits(String node, Optional<Bytes> data) {
    return Optional.ofNullable(limited(node, LIMITS)).map(path -> key(path, data));
  }

  private static Bytes key(String path, Optional<Bytes> limits) {
    return TreeKeys.quota(path, QuotaLimits.parse(limits.orElse(Bytes.EMPTY).toUtf8()).encode());
  }

  static void deleted(Bytes node, TreeStore store) {
    String path = node.startsWith(FIRST) ? limited(node.toUtf8(), LIMITS) : null;
    if (path != null) {
      forget(path, store);
    }
  }

  private static void forget(String path, TreeStore store) {
    Bytes prefix = TreeKeys.quota(path, Bytes.EMPTY);
    store.delete(prefix, TreeKeys.endOfPrefix(prefix));
  }

  /// Whether a change of a node would exceed a hard limit.
  ///
  /// @param nodes how many there would be more
  /// @param bytes by how much the data would grow
  static boolean forbid(String path, int nodes, long bytes, TreeStore store) {
    for (String each = path; !each.equals(TreePath.ROOT); each = TreePath.parent(each)) {
      Bytes quota = first(TreeKeys.quota(each, Bytes.EMPTY), store);
      if (quota != null) {
        return QuotaLimits.decode(TreeKeys.limitsIn(quota))
            .forbid(QuotaUsage.of(each, store), nodes, bytes);
      }
    }
    return false;
  }

  private static @Nullable Bytes first(Bytes prefix, TreeStore store) {
    List<Bytes> found = new ArrayList<>();
    store.visit(
        prefix,
        TreeKeys.endOfPrefix(prefix),
        kv -> {
          found.add(kv.key());
          return false;
        });
    return found.isEmpty() ? null : found.getFirst();
  }

  /// The value of a node as clients see it.
  static NodeValue shown(String path, NodeValue stored, TreeSource keys) {
    String limited = limited(path, USAGE);
    return limited == null
        ? stored
        : new NodeValue(
            stored.modifiedTime(),
            Optional.of(Bytes.utf8(QuotaUsage.of(limited, keys).toString())));
  }
}
