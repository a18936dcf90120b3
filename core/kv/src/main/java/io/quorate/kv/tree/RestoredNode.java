package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.kv.tree.TreeChange.Mode;
import java.util.List;
import java.util.Optional;

/// The state to which a restore brings a znode.
///
/// @param keepsData whether the znode exists, and its data and their version stay
/// @param mode as in [ImportedNode]; the znode is never ephemeral
/// @param createdTime Unix milliseconds
/// @param floor the znode's counters are at least these afterwards
public record RestoredNode(
    String path,
    boolean keepsData,
    Optional<Bytes> data,
    List<Acl> acl,
    Mode mode,
    long ttlMillis,
    long createdTime,
    NodeCounters floor) {
  /// The znode's key and its two counters twice, its attributes, its key among the unused znodes,
  /// and the counter of its parent.
  private static final int WRITES_MAX = 9;

  public RestoredNode {
    acl = List.copyOf(acl);
  }

  public RestoredNode withData(Optional<Bytes> other) {
    return new RestoredNode(path, keepsData, other, acl, mode, ttlMillis, createdTime, floor);
  }

  /// An upper bound for the bytes that the restore of this znode adds, as quotas count them.
  public long growth() {
    return WRITES_MAX * KeyValue.footprint(TreeKeys.node(path).length() + NodeValue.HEAD)
        + attributes(0).encode().length()
        + data.map(Bytes::length).orElse(0);
  }

  Attributes attributes(int aclVersion) {
    return new Attributes(createdTime, Attributes.Kind.of(mode), ttlMillis, aclVersion, acl);
  }
}
