package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.RangeSize;

/// What a node and everything below it use.
///
/// @param nodes their number
/// @param bytes the length of their data
public record QuotaUsage(long nodes, long bytes) {
  static QuotaUsage of(String path, TreeSource keys) {
    Bytes node = TreeKeys.node(path);
    RangeSize own = keys.size(node, TreeKeys.successor(node));
    RangeSize below = keys.size(TreeKeys.firstChild(path), TreeKeys.endOfChildren(path));
    long count = own.keys() + below.keys();
    return new QuotaUsage(count, own.valueBytes() + below.valueBytes() - count * NodeValue.HEAD);
  }

  /// The form that ZooKeeper's command line reads.
  @Override
  public String toString() {
    return "count=%d,bytes=%d".formatted(nodes, bytes);
  }
}
