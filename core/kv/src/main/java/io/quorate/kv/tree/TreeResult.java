package io.quorate.kv.tree;

/// The result of one [TreeChange].
public sealed interface TreeResult {
  /// A node was created.
  ///
  /// @param path with the number that was appended to its name, if any
  record Created(String path, NodeStat stat) implements TreeResult {}

  /// The data or the permissions of a node were replaced.
  record Changed(NodeStat stat) implements TreeResult {}

  /// A node was deleted, or has the expected version.
  record Done() implements TreeResult {}

  record Failed(TreeError error) implements TreeResult {}
}
