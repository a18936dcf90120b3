package io.quorate.migrate.zookeeper;

import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.NodeStat;
import java.util.List;
import java.util.Optional;

/// What one side knows about a path.
sealed interface FoundNode {
  /// @param children their names, if they were asked for
  record Present(Optional<Bytes> data, NodeStat stat, List<Acl> acl, List<String> children)
      implements FoundNode {
    boolean isEphemeral() {
      return stat.ephemeralOwner() != 0;
    }

    /// How many children were ever created. The next one with a sequence number gets this number.
    long childrenCreated() {
      return Integer.toUnsignedLong(stat.childrenVersion() + stat.childCount()) / 2;
    }

    /// Whether the server hides hashes of passwords, because the client may not administer the
    /// node.
    boolean hidesPermissions() {
      return acl.stream()
          .anyMatch(each -> each.scheme().equals("digest") && each.id().endsWith(":x"));
    }
  }

  record Missing() implements FoundNode {}

  /// The client has no permission to read the node.
  record Hidden() implements FoundNode {}
}
