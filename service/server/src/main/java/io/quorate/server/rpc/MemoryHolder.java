package io.quorate.server.rpc;

/// A connection or a forwarded call, which holds memory of the clients' account. Thread-safe.
public interface MemoryHolder {
  /// The keyspace of its client; the empty text for an operator, or while it is not known.
  String tenant();

  /// 0 once it is evicted: its memory will soon be released, so no other holder is ended for it.
  long bytes();

  /// Ends it, and so frees its memory soon.
  void evict();
}
