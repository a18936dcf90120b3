package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Turns the znodes and sessions of another server into the keys of a tree ([TreeKeys]), with the
/// revisions and versions from which the same stats follow.
///
/// Revisions begin with 1, so that is what the zxid 0 of reserved znodes becomes.
public final class ImportedTree {
  private static final long FIRST = 1;

  /// Keys that were last written at one revision. They are built only when they are visited,
  /// because values are copies of the data.
  private record Written(long revision, Supplier<List<KeyValue>> keys) {}

  private final List<Written> written = new ArrayList<>();

  /// Gets each key, with its position among those of its revision.
  @FunctionalInterface
  public interface Visitor<E extends Exception> {
    void visit(KeyValue key, int sub) throws E;
  }

  /// A tree with the znode `/zookeeper/config`. It stays empty, because clients would go to the
  /// addresses in it.
  public ImportedTree() {
    Bytes config = TreeKeys.node(ReservedNodes.CONFIG);
    Attributes attributes =
        new Attributes(0, Attributes.Kind.NORMAL, 0, 0, ReservedNodes.acl(ReservedNodes.CONFIG));
    written.add(
        new Written(
            FIRST,
            () ->
                List.of(
                    empty(TreeKeys.TREE, FIRST, 1),
                    new KeyValue(config, NodeValue.EMPTY.encode(), FIRST, FIRST, 1, 0),
                    empty(TreeKeys.attributes(config, attributes), FIRST, 1))));
  }

  public void addSession(long id, Bytes password) {
    written.add(
        new Written(
            FIRST,
            () ->
                List.of(
                    new KeyValue(
                        TreeKeys.session(id, password), Bytes.EMPTY, FIRST, FIRST, 1, id))));
  }

  public void add(ImportedNode node) {
    if (!node.path().equals(ReservedNodes.CONFIG)) {
      NodeStat stat = node.stat();
      written.add(new Written(revision(stat.modifiedZxid()), () -> ownKeys(node)));
      if (stat.childrenVersion() != 0 || ownChildren(node) != 0) {
        written.add(new Written(revision(stat.childrenZxid()), () -> counters(node)));
      }
    }
  }

  /// Visits all keys in the order of their revisions.
  public <E extends Exception> void visit(Visitor<E> visitor) throws E {
    written.sort(Comparator.comparingLong(Written::revision));
    long revision = 0;
    int sub = 0;
    for (Written each : written) {
      sub = each.revision == revision ? sub : 0;
      revision = each.revision;
      for (KeyValue key : each.keys.get()) {
        visitor.visit(key, sub++);
      }
    }
  }

  private static List<KeyValue> ownKeys(ImportedNode node) {
    NodeStat stat = node.stat();
    Bytes key = TreeKeys.node(node.path());
    long revision = revision(stat.modifiedZxid());
    Attributes attributes =
        new Attributes(
            stat.createdTime(),
            Attributes.Kind.of(node.mode()),
            node.ttlMillis(),
            stat.aclVersion(),
            node.acl());
    List<KeyValue> keys = new ArrayList<>();
    keys.add(
        new KeyValue(
            key,
            new NodeValue(stat.modifiedTime(), node.data()).encode(),
            revision(stat.createdZxid()),
            revision,
            Integer.toUnsignedLong(stat.version()) + 1,
            stat.ephemeralOwner()));
    keys.add(empty(TreeKeys.attributes(key, attributes), revision, 1));
    if (attributes.kind() != Attributes.Kind.NORMAL) {
      keys.add(empty(TreeKeys.unused(key), revision, 1));
    }
    Quotas.keyOfLimits(node.path(), node.data())
        .ifPresent(quota -> keys.add(empty(quota, revision, 1)));
    return keys;
  }

  private static List<KeyValue> counters(ImportedNode node) {
    Bytes key = TreeKeys.node(node.path());
    long revision = revision(node.stat().childrenZxid());
    long counted = Integer.toUnsignedLong(node.stat().childrenVersion());
    long created = counted < ownChildren(node) ? counted + (1L << Integer.SIZE) : counted;
    return Stream.of(
            empty(TreeKeys.childCreated(key), revision, created),
            empty(TreeKeys.childDeleted(key), revision, created - ownChildren(node)))
        .filter(counter -> counter.version() > 0)
        .toList();
  }

  /// The children whose creation was counted.
  private static long ownChildren(ImportedNode node) {
    return (long) node.stat().childCount() - ReservedNodes.childCount(node.path());
  }

  private static KeyValue empty(Bytes key, long revision, long version) {
    return new KeyValue(key, Bytes.EMPTY, revision, revision, version, 0);
  }

  private static long revision(long zxid) {
    return Math.max(FIRST, zxid);
  }
}
