package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/// A znode with all its descendants, as the unit of a restore.
public record Subtree(String root) {
  /// The keys from `first` to `end`, exclusive.
  public record Keys(Bytes first, Bytes end) {
    private static Keys only(Bytes key) {
      return new Keys(key, TreeKeys.successor(key));
    }

    private static Keys withPrefix(Bytes prefix) {
      return new Keys(prefix, TreeKeys.endOfPrefix(prefix));
    }

    public boolean contains(Bytes key) {
      return first.compareTo(key) <= 0 && key.compareTo(end) < 0;
    }
  }

  /// @throws IllegalArgumentException if `root` cannot be the path of an application
  public Subtree {
    if (!TreePath.isValid(root)) {
      throw new IllegalArgumentException(
          "expected the path of a znode, such as /kafka, without a slash at its end");
    }
    if (ReservedNodes.contains(top(root))) {
      throw new IllegalArgumentException(
          "/ and /zookeeper concern all applications; leave out --path to restore the whole tree");
    }
  }

  private static String top(String path) {
    int end = path.indexOf('/', 1);
    return end < 0 ? path : path.substring(0, end);
  }

  public boolean contains(String path) {
    return path.equals(root) || path.startsWith(root + "/");
  }

  /// Whether a znode other than `/` is an ancestor of the root.
  public boolean isBelow(String path) {
    return root.startsWith(path + "/");
  }

  /// The keys that a [SubtreePlan] needs: those of the subtree and of its ancestors.
  public List<Keys> keys() {
    List<Keys> keys = new ArrayList<>();
    keys.add(Keys.only(bumpKey()));
    for (String path = root; !path.equals(TreePath.ROOT); path = TreePath.parent(path)) {
      keys.add(Keys.only(TreeKeys.node(path)));
      keys.add(Keys.withPrefix(TreeKeys.first(TreeKeys.node(path))));
    }
    keys.add(Keys.withPrefix(TreeKeys.firstChild(root)));
    keys.add(Keys.withPrefix(TreeKeys.ofDescendants(root)));
    return keys;
  }

  /// Subtrees that may overlap share this key.
  Bytes bumpKey() {
    return TreeKeys.bump(top(root));
  }
}
