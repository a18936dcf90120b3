package io.quorate.migrate.zookeeper;

import io.quorate.kv.tree.TreePath;

/// The znode that is the root of one side of a migration, as in `host:2181/kafka`.
public record Chroot(String path) {
  public static final Chroot NONE = new Chroot(TreePath.ROOT);

  /// @throws IllegalArgumentException if the path is invalid or reserved
  public Chroot {
    if (!TreePath.isValid(path) || isOfServer(path)) {
      throw new IllegalArgumentException(
          "the chroot '%s' is invalid: expected a path outside of /zookeeper, such as /kafka"
              .formatted(path));
    }
  }

  /// The path by which the server knows a znode.
  String absolute(String relative) {
    return relative.equals(TreePath.ROOT) ? path : TreePath.child(path, relative.substring(1));
  }

  /// The inverse of [#absolute].
  String relative(String absolute) {
    if (equals(NONE)) {
      return absolute;
    }
    return absolute.equals(path) ? TreePath.ROOT : absolute.substring(path.length());
  }

  /// Whether a znode is the server's `/zookeeper`, or below it.
  boolean isReserved(String relative) {
    return isOfServer(absolute(relative));
  }

  private static boolean isOfServer(String absolute) {
    return absolute.equals("/zookeeper") || absolute.startsWith("/zookeeper/");
  }
}
