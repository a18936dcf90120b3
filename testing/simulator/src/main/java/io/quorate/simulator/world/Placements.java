package io.quorate.simulator.world;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The nodes that should host a group, now and in the past, as in the catalogue of a server.
final class Placements {
  /// @param holders the voters, and the nodes that they replace until the move has ended
  /// @param settledIndex of the configuration with which the last move has ended
  record Placement(
      Configuration voters, Set<NodeId> holders, boolean isMoving, long settledIndex) {}

  /// A configuration that is committed at this index.
  record Committed(Configuration members, long index) {}

  private final List<Placement> history = new ArrayList<>();

  private Optional<Committed> lastApplied = Optional.empty();

  /// The latest members that any replica has applied since the group began to move, also after
  /// [#clear]. All other nodes may have released their replicas, even before the move has ended.
  Optional<Committed> lastApplied() {
    return lastApplied;
  }

  void onRun(ReplicaStatus status) {
    long index = status.engine().configurationIndex();
    if (!isEmpty()
        && index <= status.appliedIndex()
        && index > lastApplied.map(Committed::index).orElse(0L)) {
      lastApplied = Optional.of(new Committed(status.engine().configuration(), index));
    }
  }

  /// Whether the group has never moved. All nodes host it then.
  boolean isEmpty() {
    return history.isEmpty();
  }

  int lastVersion() {
    return history.size() - 1;
  }

  Placement at(int version) {
    return history.get(version);
  }

  Placement current() {
    return history.getLast();
  }

  /// Begins a move, unless one is under way.
  void move(Configuration voters, Configuration allNodes) {
    if (isEmpty()) {
      history.add(new Placement(voters, Set.copyOf(allNodes.members()), true, 0));
    } else if (!current().isMoving && !current().voters.equals(voters)) {
      Set<NodeId> holders = new TreeSet<>(current().holders);
      holders.addAll(voters.members());
      history.add(new Placement(voters, holders, true, current().settledIndex));
    }
  }

  /// A leader has applied the wanted voters at this index. A deposed one may have them from an
  /// earlier move.
  void settle(long index) {
    if (current().isMoving && index >= current().settledIndex) {
      history.add(
          new Placement(current().voters, Set.copyOf(current().voters.members()), false, index));
    }
  }

  /// All nodes host the group again.
  void clear() {
    history.clear();
  }
}
