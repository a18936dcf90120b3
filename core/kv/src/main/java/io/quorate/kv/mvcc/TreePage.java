package io.quorate.kv.mvcc;

/// What a [KeyTree] writes, evicts and reads again as a whole.
public abstract sealed class TreePage permits Node, VersionPage {
  TreePage() {}

  /// About how much memory the page takes, without the pages below it and without the bytes of
  /// [KeyTail]s.
  abstract long memory();
}
