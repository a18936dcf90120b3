package io.quorate.kv.tree;

/// A container or a node with a TTL that can be deleted.
///
/// @param zxid the last change of the node or its children, as it was found
public record UnusedNode(String path, long zxid) {}
