package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.TreeChange.Mode;
import java.util.List;
import java.util.Optional;

/// A znode as ZooKeeper stores it.
///
/// @param stat as clients see it, but with the number of children ever created as its children's
///   version. ZooKeeper's counters wrap around, so they count as unsigned
/// @param mode [Mode#CONTAINER], [Mode#PERSISTENT_WITH_TTL], or any other for an ordinary znode
/// @param ttlMillis 0 unless the znode has a TTL
public record ImportedNode(
    String path, Optional<Bytes> data, List<Acl> acl, NodeStat stat, Mode mode, long ttlMillis) {}
