package io.quorate.kv.mvcc;

/// What a [KeyTree] shares with the threads that write, read and evict its nodes. The module that
/// has these threads implements it.
public interface Paging {
  /// A reference that has no node yet.
  NodeRef newRef();

  /// How much had changed at the last durable [Checkpoint]; negative if there is none.
  long written();

  void setWritten(long changed);

  /// One of the same kind, for another tree.
  Paging another();
}
