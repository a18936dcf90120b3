package io.quorate.simulator.world;

import io.quorate.bytes.Parcel;
import io.quorate.protocol.NodeId;
import java.util.Optional;
import java.util.function.Consumer;

/// The process on a machine: a node, or the rebuild of a damaged disk.
sealed interface SimulatedProcess permits NodeProcess, RebuildProcess {
  NodeId id();

  long incarnation();

  void receive(NodeId from, Parcel frame);

  /// Called when a connection to a peer has opened.
  void connected(NodeId peer);

  /// Called when a connection to or from a peer has closed and the system has noticed it.
  void disconnected(NodeId peer);

  void meet(NodeId peer, long incarnation, Consumer<Optional<String>> verdict);

  boolean hasExited();
}
