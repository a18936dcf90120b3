package io.quorate.testkit.wire;

/// A connection through the proxy.
interface Passage {
  /// The link from the connecting node to the accepting one.
  PeerLink link();

  /// Closes both sides. What is in flight is lost.
  void close();
}
