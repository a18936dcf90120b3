package io.quorate.kv.tree;

import java.util.List;
import java.util.Optional;

/// Why a request about a tree was refused, with ZooKeeper's numbers.
public enum TreeError {
  OK(0),
  /// For a request that finds no room. Clients before ZooKeeper 3.7 do not know [#QUOTA_EXCEEDED].
  SYSTEM_ERROR(-1),
  RUNTIME_INCONSISTENCY(-2),
  MARSHALLING_ERROR(-5),
  UNIMPLEMENTED(-6),
  BAD_ARGUMENTS(-8),
  NO_NODE(-101),
  NO_AUTH(-102),
  BAD_VERSION(-103),
  NO_CHILDREN_FOR_EPHEMERALS(-108),
  NODE_EXISTS(-110),
  NOT_EMPTY(-111),
  INVALID_ACL(-114),
  AUTH_FAILED(-115),
  NOT_READ_ONLY(-119),
  NO_WATCHER(-121),
  RECONFIG_DISABLED(-123),
  AUTH_REQUIRED(-124),
  QUOTA_EXCEEDED(-125);

  private static final List<TreeError> ALL = List.of(values());

  private final int code;

  TreeError(int code) {
    this.code = code;
  }

  /// The number in ZooKeeper's answers. Stored results contain it.
  public int code() {
    return code;
  }

  /// The error with this [#code].
  public static Optional<TreeError> of(int code) {
    return ALL.stream().filter(error -> error.code == code).findFirst();
  }
}
