package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import java.util.List;
import java.util.Optional;

/// The answer to a read of a [TreeReader].
public sealed interface TreeRead {
  /// @param data empty if the node has none, which differs from data without bytes
  record Data(Optional<Bytes> data, NodeStat stat) implements TreeRead {}

  record Stat(NodeStat stat) implements TreeRead {}

  record Permissions(List<Acl> acl, NodeStat stat) implements TreeRead {
    public Permissions {
      acl = List.copyOf(acl);
    }
  }

  /// @param names without the path of the node, in order
  record Children(List<String> names, NodeStat stat) implements TreeRead {
    public Children {
      names = names instanceof NameList ? names : List.copyOf(names);
    }
  }

  record Count(int count) implements TreeRead {}

  record Failed(TreeError error) implements TreeRead {}
}
