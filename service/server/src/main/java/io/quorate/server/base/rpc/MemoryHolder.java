package io.quorate.server.base.rpc;

/// A connection or a forwarded call, which holds memory of the clients' account. Thread-safe.
public interface MemoryHolder {
  /// The tenant of a client that has shown no rights, such as a probe or a newcomer.
  String STRANGER = "";

  /// The tenant of `root`. No keyspace can have this name.
  String OPERATOR = "(root)";

  static boolean isKeyspace(String tenant) {
    return !tenant.equals(STRANGER) && !tenant.equals(OPERATOR);
  }

  /// The keyspace of its client, [#STRANGER] or [#OPERATOR].
  String tenant();

  /// 0 once it is evicted: its memory will soon be released, so no other holder is ended for it.
  long bytes();

  /// Ends it, and so frees its memory soon.
  void evict();
}
