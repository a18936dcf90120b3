package io.quorate.server.service.usage;

import io.quorate.api.usage.UsageEntry.Kind;
import io.quorate.api.usage.UsageSummary;
import io.quorate.bytes.Bytes;
import io.quorate.kv.state.KeyUsage;
import io.quorate.kv.tree.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Sums keys by prefix, and keeps the largest prefixes and keys.
///
/// Keys arrive in ascending order, so only the prefixes of the last key are open, and the sums of
/// all others are final. A prefix that is not among the largest is dropped when it closes. So the
/// figures are exact in bounded memory, and no omitted child is larger than a listed sibling.
final class UsageAggregator {
  /// Bounds the tree, which could otherwise have `limit` to the power of `depth` nodes.
  static final int LISTED_NODES_MAX = 2000;

  private final UsageQuery query;
  private final boolean hasZnodes;

  /// The prefixes of the last key, from the root down.
  private final List<UsageNode> openPrefixes = new ArrayList<>();

  /// The parent of each listed node.
  private final NavigableMap<UsageNode, UsageNode> parents = new TreeMap<>(UsageNode.BY_BYTES);

  private final NavigableSet<UsageNode> largestKeys = new TreeSet<>(UsageNode.BY_LIVE_BYTES);
  private final NavigableSet<UsageNode> rewrittenKeys = new TreeSet<>(UsageNode.BY_OLD_VERSIONS);

  /// These keys are never named, because they contain ACLs and the passwords of sessions.
  private final UsageNode znodeMetadata;

  /// The largest node for which the tree had no room. Smaller ones stay out if room becomes free.
  private @Nullable UsageNode largestEvicted;

  private Bytes lastKey;
  private long nodeCount;

  /// @param hasZnodes whether the keyspace contains a [Tree]
  UsageAggregator(UsageQuery query, boolean hasZnodes) {
    this.query = query;
    this.hasZnodes = hasZnodes;
    this.lastKey = query.prefix();
    openPrefixes.add(newNode(Kind.PREFIX, query.prefix()));
    this.znodeMetadata = newNode(Kind.ZNODE_METADATA, Bytes.EMPTY);
  }

  /// @param usage of a key that has the query's prefix and is greater than the last one
  void add(KeyUsage usage) {
    Bytes key = usage.key();
    if (hasZnodes && !Tree.isNode(key)) {
      znodeMetadata.add(usage);
      return;
    }
    closePrefixesLongerThan(key.commonPrefixLength(lastKey));
    openPrefixesOf(key);
    lastKey = key;

    UsageNode node = newNode(Kind.KEY, key);
    node.add(usage);
    addToOpenPrefix(node);
    if (usage.isLive()) {
      rank(node, largestKeys);
    }
    if (usage.oldVersions() > 0) {
      rank(node, rewrittenKeys);
    }
  }

  /// To be called once, after the last key.
  UsageSummary.Builder finish() {
    closePrefixesLongerThan(query.prefix().length());
    if (!znodeMetadata.isEmpty()) {
      addToOpenPrefix(znodeMetadata);
    }
    return UsageSummary.newBuilder()
        .setRoot(openPrefixes.getFirst().toMessage())
        .addAllLargestKeys(largestKeys.stream().map(UsageNode::toMessage).toList())
        .addAllMostRewrittenKeys(rewrittenKeys.stream().map(UsageNode::toMessage).toList());
  }

  private UsageNode newNode(Kind kind, Bytes name) {
    return new UsageNode(kind, name, nodeCount++);
  }

  private void openPrefixesOf(Bytes key) {
    while (openPrefixes.size() <= query.depth()) {
      int end = query.endOfLevel(key, openPrefixes.getLast().nameLength());
      if (end < 0) {
        return;
      }
      openPrefixes.add(newNode(Kind.PREFIX, key.slice(0, end)));
    }
  }

  private void closePrefixesLongerThan(int length) {
    while (openPrefixes.getLast().nameLength() > length) {
      addToOpenPrefix(openPrefixes.removeLast());
    }
  }

  private void addToOpenPrefix(UsageNode child) {
    UsageNode parent = openPrefixes.getLast();
    parent.add(child);
    if (openPrefixes.size() <= query.depth()
        && (largestEvicted == null || UsageNode.BY_BYTES.compare(child, largestEvicted) < 0)) {
      list(child, parent);
    }
  }

  private void list(UsageNode child, UsageNode parent) {
    parent.children().add(child);
    parents.put(child, parent);
    if (parent.children().size() > query.limit()) {
      dropSubtree(parent.children().removeLast());
    } else if (parents.size() > LISTED_NODES_MAX) {
      Map.Entry<UsageNode, UsageNode> smallest = parents.pollLastEntry();
      smallest.getValue().children().remove(smallest.getKey());
      largestEvicted = smallest.getKey();
    }
  }

  private void dropSubtree(UsageNode node) {
    parents.remove(node);
    node.children().forEach(this::dropSubtree);
  }

  private void rank(UsageNode key, NavigableSet<UsageNode> ranking) {
    ranking.add(key);
    if (ranking.size() > query.limit()) {
      ranking.removeLast();
    }
  }
}
