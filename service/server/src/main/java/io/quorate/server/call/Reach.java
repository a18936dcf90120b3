package io.quorate.server.call;

/// What a method concerns, and so which calls of a confined [CallScope] may use it.
public enum Reach {
  /// Concerns no keyspace, and is never refused. A login may still carry another user's token.
  EVERYBODY,

  /// Shows and changes nothing of other keyspaces.
  KEYSPACE,

  /// Administration that works at the address of a keyspace, as etcdctl needs it, but not for a
  /// bound user.
  OPERATOR,

  /// Refused for all confined calls.
  CLUSTER;

  public boolean allows(CallScope confined) {
    return switch (this) {
      case EVERYBODY, KEYSPACE -> true;
      case OPERATOR -> confined.binding().isEmpty();
      case CLUSTER -> false;
    };
  }
}
