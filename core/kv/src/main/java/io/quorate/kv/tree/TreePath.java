package io.quorate.kv.tree;

/// ZooKeeper's rules for the paths of nodes.
public final class TreePath {
  public static final String ROOT = "/";

  private static final char LAST_CONTROL = 0x1f;
  private static final char DELETE = 0x7f;
  private static final char LAST_C1_CONTROL = 0x9f;
  private static final char FIRST_SURROGATE = 0xd800;
  private static final char LAST_PRIVATE = 0xf8ff;
  private static final char FIRST_SPECIAL = 0xfff0;

  private TreePath() {}

  /// Whether a node may have this path.
  public static boolean isValid(String path) {
    if (path.equals(ROOT)) {
      return true;
    }
    if (!path.startsWith(ROOT)) {
      return false;
    }
    int start = 1;
    for (int i = 1; i < path.length(); i++) {
      if (path.charAt(i) == '/') {
        if (!isName(path, start, i)) {
          return false;
        }
        start = i + 1;
      } else if (!isAllowed(path.charAt(i))) {
        return false;
      }
    }
    return isName(path, start, path.length());
  }

  private static boolean isName(String path, int start, int end) {
    int length = end - start;
    boolean isRelative =
        (length == 1 || length == 2) && path.charAt(start) == '.' && path.charAt(end - 1) == '.';
    return length > 0 && !isRelative;
  }

  private static boolean isAllowed(char each) {
    return each > LAST_CONTROL
        && (each < DELETE || each > LAST_C1_CONTROL)
        && (each < FIRST_SURROGATE || each > LAST_PRIVATE)
        && each < FIRST_SPECIAL;
  }

  /// Whether a path has a parent that can be looked for. ZooKeeper checks the rest only after it
  /// has found the parent.
  static boolean hasParent(String path) {
    return path.indexOf('/') >= 0 && path.indexOf('\0') < 0;
  }

  /// The node that contains this one. If `path` is not valid, everything before the last `/`.
  public static String parent(String path) {
    int end = path.lastIndexOf('/');
    return end == 0 ? ROOT : path.substring(0, end);
  }

  /// The path of a node below `parent`.
  public static String child(String parent, String name) {
    return parent.equals(ROOT) ? ROOT + name : parent + "/" + name;
  }
}
