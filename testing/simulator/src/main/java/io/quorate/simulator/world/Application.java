package io.quorate.simulator.world;

import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.StateMachine;
import io.quorate.wal.memory.MemoryDisk;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Software that runs on every node and decides which groups exist, as a server does. A cluster
/// with an application has no groups of its own.
public interface Application {
  /// Called when a node starts, before its first run. The application hosts its groups now.
  void start(NodeProcess node);

  /// The options of a node's next process, for limits that [Settings] do not have.
  default NodeOptions options(NodeId node, NodeOptions fromSettings) {
    return fromSettings;
  }

  /// Makes an empty state machine for a group, to read what is on a damaged disk.
  default Optional<StateMachine<?>> stateMachine(long group) {
    return Optional.empty();
  }

  /// The disks with which the founders of an old cluster begin; see [OldDisk].
  default Map<NodeId, MemoryDisk> oldDisks() {
    return Map.of();
  }

  /// Creates the observers of one group, which see it from the start.
  List<Observer> observers(EngineName engine);
}
