package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// Turns the history of a tree's keys into its znodes: the reverse of [ImportedTree].
public final class ExportedTree {
  private final NavigableMap<Bytes, KeyValue> keys = new TreeMap<>();

  /// A tree without keys.
  public ExportedTree() {}

  /// Takes the next change, in the order of revisions.
  public void add(KeyValue change) {
    keys.remove(change.key()); // the old key may share its array with the old value
    if (!change.isDeletion()) {
      keys.put(change.key(), change);
    }
  }

  /// As [#add(KeyValue)], but keeps a substitute for the data of a znode, such as their digest, and
  /// no reference to the arrays of `change`.
  public void add(KeyValue change, UnaryOperator<Bytes> substitute) {
    Bytes value = Bytes.EMPTY;
    if (TreeKeys.isNode(change.key()) && !change.isDeletion()) {
      NodeValue whole = NodeValue.decode(change.value());
      value = new NodeValue(whole.modifiedTime(), whole.data().map(substitute)).encode();
    }
    add(
        new KeyValue(
            Bytes.wrap(change.key().toArray()),
            value,
            change.createRevision(),
            change.modRevision(),
            change.version(),
            change.lease()));
  }

  boolean hasAttributes(String path) {
    Bytes node = TreeKeys.node(path);
    return keys.subMap(TreeKeys.first(node), TreeKeys.end(node)).keySet().stream()
        .anyMatch(key -> TreeKeys.attributesIn(key).isPresent());
  }

  /// The version of a key; 0 if it does not exist.
  long versionOf(Bytes key) {
    KeyValue found = keys.get(key);
    return found == null ? 0 : found.version();
  }

  /// Whether the keys are those of a tree.
  public boolean exists() {
    return keys.containsKey(TreeKeys.TREE);
  }

  /// Whether a session exists and has this password.
  public boolean hasSession(long id, Bytes password) {
    return keys.containsKey(TreeKeys.session(id, password));
  }

  /// All znodes, each after its parent. The usage of quotas is not filled in.
  public List<ImportedNode> nodes() {
    return keys.values().stream().filter(kv -> TreeKeys.isNode(kv.key())).map(this::node).toList();
  }

  private ImportedNode node(KeyValue kv) {
    Node node = new Node(kv.key().toUtf8(), kv);
    keys.subMap(TreeKeys.first(kv.key()), TreeKeys.end(kv.key()))
        .values()
        .forEach(other -> TreeKeys.note(other, node));
    NodeValue value = NodeValue.decode(kv.value());
    Attributes attributes = node.attributes();
    return new ImportedNode(
        node.path(),
        value.data(),
        attributes.fullAcl(),
        node.storedStat(value),
        node.mode(),
        attributes.ttlMillis());
  }
}
