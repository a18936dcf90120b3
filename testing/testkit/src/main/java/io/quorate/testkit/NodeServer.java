package io.quorate.testkit;

/// The running server of a [QuorateNode].
interface NodeServer {
  /// Waits until the cluster has a leader.
  void awaitReady();

  /// Ends it in an orderly way.
  void stop();

  /// Ends it without a word to clients and other nodes.
  void kill();
}
