package io.quorate.kv.tree;

/// When a node has changed.
///
/// @param modified when its data were last written
/// @param children when a child was last created or deleted
public record NodeZxids(long created, long modified, long children) {
  /// The last change.
  public long last() {
    return Math.max(modified, children);
  }
}
