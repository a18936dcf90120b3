package io.quorate.net;

import io.quorate.bytes.Parcel;

/// Callbacks from the network to the runtime, always on the loop. They must not block or throw. An
/// exception closes the connection.
public interface PeerListener {
  /// Called for each frame from an admitted node. The next frame is read when this method returns.
  void received(long from, Parcel frame);

  /// The connection to this peer is ready: frames can be sent.
  void connected(long peer);

  /// The connection to this peer is lost, with an unknown number of the last frames. The network
  /// dials again. Called once after each [#connected], unless the peer was removed or the network
  /// closed.
  void disconnected(long peer);

  /// The connection from this peer is lost. All frames that arrived on it were received before. Not
  /// called if the peer has replaced the connection, was removed, or the network was closed.
  void ended(long peer);
}
