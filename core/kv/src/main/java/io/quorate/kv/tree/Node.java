package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.kv.LostValueException;
import io.quorate.kv.tree.TreeChange.Mode;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A node without its data, as it is stored, and while a request changes it.
final class Node {
  private final String path;
  private final Bytes key;
  private final long createdZxid;
  private final long owner;
  private long modifiedZxid;

  /// The number of times that the data were written.
  private long puts;

  private Supplier<Attributes> attributes = () -> Attributes.NONE;

  /// The length of the attributes in the store.
  private int attributesLength;

  /// The data, if the present request has written or read them.
  private @Nullable NodeValue value;

  private long childrenCreated;
  private long childrenDeleted;
  private long childrenZxid;

  Node(String path, KeyValue kv) {
    this.path = path;
    this.key = kv.key();
    this.createdZxid = kv.createRevision();
    this.childrenZxid = createdZxid;
    this.modifiedZxid = kv.modRevision();
    this.puts = kv.version();
    this.owner = kv.lease();
  }

  String path() {
    return path;
  }

  Bytes key() {
    return key;
  }

  /// The session with which the node ends; 0 if it is not ephemeral.
  long owner() {
    return owner;
  }

  boolean isEphemeral() {
    return owner != 0;
  }

  Mode mode() {
    return switch (attributes().kind()) {
      case NORMAL -> isEphemeral() ? Mode.EPHEMERAL : Mode.PERSISTENT;
      case CONTAINER -> Mode.CONTAINER;
      case WITH_TTL -> Mode.PERSISTENT_WITH_TTL;
    };
  }

  Attributes attributes() {
    return attributes.get();
  }

  void setAttributes(Attributes other) {
    attributes = () -> other;
  }

  void noteAttributes(Bytes stored) {
    setAttributes(Attributes.decode(stored));
    attributesLength = stored.length();
  }

  int attributesLength() {
    return attributesLength;
  }

  /// Frees the memory of the attributes. They are read again for each use, so the store must not
  /// change before the last one.
  void forgetAttributes(TreeSource store) {
    attributes = () -> Objects.requireNonNull(Nodes.find(path, store)).attributes();
  }

  int version() {
    return (int) (puts - 1);
  }

  void dataChanged(long zxid) {
    modifiedZxid = zxid;
    puts++;
  }

  void setValue(NodeValue written) {
    value = written;
  }

  /// The value, or [NodeValue#LOST].
  NodeValue value(TreeStore store) {
    NodeValue known = value;
    if (known == null) {
      known = read(store);
      value = known;
    }
    return known;
  }

  private NodeValue read(TreeStore store) {
    try {
      return Quotas.shown(path, NodeValue.decode(store.value(key)), store);
    } catch (LostValueException _) {
      return NodeValue.LOST;
    }
  }

  /// The length of the data, which need not be read for it.
  long dataLength(TreeStore store) {
    NodeValue known = value;
    return known == null
        ? store.size(key, TreeKeys.successor(key)).valueBytes() - NodeValue.HEAD
        : known.data().map(Bytes::length).orElse(0);
  }

  // ---- children

  void noteChildrenCreated(long count, long zxid) {
    childrenCreated = count;
    childrenZxid = Math.max(childrenZxid, zxid);
  }

  void noteChildrenDeleted(long count, long zxid) {
    childrenDeleted = count;
    childrenZxid = Math.max(childrenZxid, zxid);
  }

  void childCreated(long zxid) {
    noteChildrenCreated(childrenCreated + 1, zxid);
  }

  void childDeleted(long zxid) {
    noteChildrenDeleted(childrenDeleted + 1, zxid);
  }

  long childrenCreated() {
    return childrenCreated;
  }

  /// ZooKeeper does not count the creation of its own nodes.
  long childCount() {
    return childrenCreated - childrenDeleted + ReservedNodes.childCount(path);
  }

  NodeZxids zxids() {
    return new NodeZxids(createdZxid, modifiedZxid, childrenZxid);
  }

  /// As ZooKeeper stores it; see [ImportedNode].
  NodeStat storedStat(NodeValue value) {
    return stat(value, childrenCreated);
  }

  NodeStat stat(NodeValue value) {
    return stat(value, 2 * childrenCreated - childCount());
  }

  private NodeStat stat(NodeValue value, long childrenVersion) {
    Attributes present = attributes();
    return new NodeStat(
        createdZxid,
        modifiedZxid,
        present.createdTime(),
        value.modifiedTime(),
        version(),
        (int) childrenVersion,
        present.aclVersion(),
        owner,
        value.data().map(Bytes::length).orElse(0),
        (int) childCount(),
        childrenZxid);
  }
}
