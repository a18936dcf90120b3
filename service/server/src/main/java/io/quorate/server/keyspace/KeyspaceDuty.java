package io.quorate.server.keyspace;

/// Work for single keyspaces that a part of the server does in their [visits][KeyspaceVisits].
/// Called on the node's thread.
public interface KeyspaceDuty {
  /// Called in each visit, so it must be quick if there is nothing to do.
  void perform(Keyspace keyspace);

  /// Whether the keyspace needs a visit in the next run. Changes nothing.
  boolean isPending(Keyspace keyspace);

  /// The keyspace is not hosted any more.
  default void forget(Keyspace keyspace) {}
}
