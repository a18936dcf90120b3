package io.quorate.kv.tree;

import java.util.List;

/// The nodes that each tree has from the start. They cannot be deleted.
final class ReservedNodes {
  private static final String OWN = "/zookeeper";
  private static final String QUOTA = "/zookeeper/quota";
  static final String CONFIG = "/zookeeper/config";

  static final List<String> PATHS = List.of(TreePath.ROOT, OWN, QUOTA, CONFIG);

  private ReservedNodes() {}

  static boolean contains(String path) {
    return PATHS.contains(path);
  }

  /// Everybody may read the configuration of the ensemble, and only `super` may change it.
  static List<Acl> acl(String path) {
    return path.equals(CONFIG) ? List.of(new Acl(Acl.READ, "world", "anyone")) : List.of(Acl.OPEN);
  }

  /// The number of reserved children.
  static int childCount(String path) {
    return switch (path) {
      case TreePath.ROOT -> 1;
      case OWN -> 2;
      default -> 0;
    };
  }
}
