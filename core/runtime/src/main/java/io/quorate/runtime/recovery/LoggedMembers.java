package io.quorate.runtime.recovery;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;

/// The last configuration in the log of a group.
///
/// @param index of its entry
public record LoggedMembers(long index, Configuration configuration) {
  /// The log has none, so the members are those of the snapshot from which it goes on.
  static final LoggedMembers NONE = new LoggedMembers(0, Configuration.UNKNOWN);

  /// Whether a node is a member if the log goes on from this snapshot.
  public boolean isMember(NodeId node, SnapshotHead snapshot) {
    return (index > snapshot.index() ? configuration : snapshot.configuration()).isMember(node);
  }
}
