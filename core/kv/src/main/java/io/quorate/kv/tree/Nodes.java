package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import org.jspecify.annotations.Nullable;

/// Reads and writes whole nodes; see [TreeKeys].
final class Nodes {
  private Nodes() {}

  static @Nullable Node find(String path, TreeSource store) {
    KeyValue kv = path.startsWith(TreePath.ROOT) ? store.find(TreeKeys.node(path)) : null;
    if (kv == null) {
      return null;
    }
    Node node = new Node(path, kv);
    store.visit(
        TreeKeys.first(kv.key()),
        TreeKeys.end(kv.key()),
        other -> {
          TreeKeys.note(other, node);
          return true;
        });
    return node;
  }

  /// Writes a node, but does not tell its parent.
  static void create(
      Bytes key, NodeValue value, long owner, Attributes attributes, TreeStore store) {
    store.put(key, value.encode(), owner);
    store.put(TreeKeys.attributes(key, attributes), Bytes.EMPTY, 0);
    if (attributes.kind() != Attributes.Kind.NORMAL) {
      store.put(TreeKeys.unused(key), Bytes.EMPTY, 0);
    }
  }

  /// Deletes a node, and tells its parent. The permissions go first: when a reader of the changes
  /// finds that the node is deleted, it already knows them.
  static void delete(Bytes key, TreeStore store) {
    store.delete(TreeKeys.first(key), TreeKeys.end(key));
    store.delete(TreeKeys.unused(key));
    store.delete(key);
    Quotas.deleted(key, store);
    String parent = TreePath.parent(key.toUtf8());
    store.put(TreeKeys.childDeleted(TreeKeys.node(parent)), Bytes.EMPTY, 0);
  }
}
