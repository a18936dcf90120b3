package io.quorate.kv.tree;

/// The numbers of a znode that clients expect to grow. They wrap around, so they count as unsigned.
///
/// @param childrenCreated the sequence number of the next child
public record NodeCounters(int version, int aclVersion, int childrenCreated) {
  public static final NodeCounters ZERO = new NodeCounters(0, 0, 0);

  static NodeCounters of(ImportedNode node) {
    NodeStat stat = node.stat();
    return new NodeCounters(stat.version(), stat.aclVersion(), stat.childrenVersion());
  }

  boolean isBehind(NodeCounters other) {
    return Integer.compareUnsigned(version, other.version) < 0
        || Integer.compareUnsigned(aclVersion, other.aclVersion) < 0
        || Integer.compareUnsigned(childrenCreated, other.childrenCreated) < 0;
  }

  /// How much can be added to all counters before one changes its sign. The `cversion` counts
  /// creations and deletions, so it grows twice as fast as the sequence number.
  int room() {
    return Math.min(Math.min(room(version), room(aclVersion)), room(2 * childrenCreated) / 2);
  }

  private static int room(int counter) {
    return Integer.MAX_VALUE - (counter & Integer.MAX_VALUE);
  }
}
