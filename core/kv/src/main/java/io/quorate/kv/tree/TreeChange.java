package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import java.util.List;
import java.util.Optional;

/// An operation that changes a tree, or that a change depends on. A version of -1 fits any.
public sealed interface TreeChange {
  /// The version that fits any node.
  int ANY_VERSION = -1;

  String path();

  /// Creates a node.
  ///
  /// @param data empty if the node has none, which differs from data without bytes
  /// @param ttlMillis how long a node of a [mode with a TTL][Mode#hasTtl] lives without children
  ///   and changes; otherwise 0
  record Create(String path, Optional<Bytes> data, List<Acl> acl, Mode mode, long ttlMillis)
      implements TreeChange {
    public Create {
      acl = List.copyOf(acl);
    }
  }

  record Delete(String path, int version) implements TreeChange {}

  record SetData(String path, Optional<Bytes> data, int version) implements TreeChange {}

  /// Replaces the list of permissions.
  ///
  /// @param version of the list, not of the data
  record SetAcl(String path, List<Acl> acl, int version) implements TreeChange {
    public SetAcl {
      acl = List.copyOf(acl);
    }
  }

  /// Succeeds if the node exists and its data have this version.
  record Check(String path, int version) implements TreeChange {}

  /// What becomes of a new node. The order of the constants is that of ZooKeeper's flags.
  enum Mode {
    PERSISTENT,
    EPHEMERAL,
    PERSISTENT_SEQUENTIAL,
    EPHEMERAL_SEQUENTIAL,
    CONTAINER,
    PERSISTENT_WITH_TTL,
    PERSISTENT_SEQUENTIAL_WITH_TTL;

    /// Whether the node ends with the session that has created it.
    public boolean isEphemeral() {
      return this == EPHEMERAL || this == EPHEMERAL_SEQUENTIAL;
    }

    /// Whether a number is appended to the name.
    public boolean isSequential() {
      return this == PERSISTENT_SEQUENTIAL
          || this == EPHEMERAL_SEQUENTIAL
          || this == PERSISTENT_SEQUENTIAL_WITH_TTL;
    }

    public boolean hasTtl() {
      return this == PERSISTENT_WITH_TTL || this == PERSISTENT_SEQUENTIAL_WITH_TTL;
    }
  }
}
