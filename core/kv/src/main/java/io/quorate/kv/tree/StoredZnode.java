package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.kv.tree.TreeChange.Mode;
import java.util.List;

/// A znode, decoded from keys that were read through etcd's API.
///
/// @param data as stored, so the usage of a quota is not filled in
/// @param stat as ZooKeeper's clients see it
/// @param acl without the hashes of passwords
public record StoredZnode(Bytes data, NodeStat stat, List<Acl> acl, Mode mode, long ttlMillis) {
  /// The key that marks a keyspace as a tree of znodes.
  public static final Bytes TREE_MARKER = TreeKeys.TREE;

  /// The prefix of the keys that hold the ACL and the counters of a znode.
  public static Bytes metadataPrefix(Bytes path) {
    return TreeKeys.first(path);
  }

  /// @param metadata all keys with the [#metadataPrefix], at the same revision
  /// @throws IllegalArgumentException if the key is not a znode
  public static StoredZnode decode(KeyValue kv, List<KeyValue> metadata) {
    if (!TreeKeys.isNode(kv.key()) || kv.value().length() < NodeValue.HEAD) {
      throw new IllegalArgumentException("the key is not a znode");
    }
    Node node = new Node(kv.key().toUtf8(), kv);
    metadata.forEach(each -> TreeKeys.note(each, node));
    NodeValue value = NodeValue.decode(kv.value());
    return new StoredZnode(
        value.data().orElse(Bytes.EMPTY),
        node.stat(value),
        Permissions.withoutHashes(node.attributes().fullAcl()),
        node.mode(),
        node.attributes().ttlMillis());
  }
}
