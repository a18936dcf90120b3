package io.quorate.migrate.zookeeper;

import io.quorate.kv.tree.NodeStat;
import io.quorate.migrate.etcd.MigrationException;

/// The changes that other clients have made to the target between an earlier copy and this one.
/// They are never overwritten, since these clients may have moved.
///
/// @param after the last zxid of the earlier copy
/// @param until the zxid at which this copy begins. From then on, events tell what others change
record OtherChanges(long after, long until) {
  static final OtherChanges ACCEPTED = new OtherChanges(0, 0);

  /// @throws MigrationException if another client has changed the node or created or deleted
  ///   children
  void check(String path, NodeStat stat) {
    if (contains(stat.modifiedZxid()) || contains(stat.childrenZxid())) {
      throw found(path);
    }
  }

  private boolean contains(long zxid) {
    return zxid > after && zxid <= until;
  }

  static MigrationException found(String path) {
    return new MigrationException(
        "another client has changed the target (znode %s), so nothing more is copied; --overwrite makes it equal to the source again"
            .formatted(path));
  }
}
