package io.quorate.zookeeper.wire;

import java.util.List;

/// What a watch reports, and how often.
public enum WatchKind {
  /// The next creation, change or deletion of the node.
  DATA,
  /// The next deletion of the node, or the next change of the list of its children.
  CHILDREN,
  /// All that both others report, until the watch is removed.
  PERSISTENT,
  /// All creations, changes and deletions of the node and of all below it.
  RECURSIVE;

  public static final List<WatchKind> ALL = List.of(values());
}
