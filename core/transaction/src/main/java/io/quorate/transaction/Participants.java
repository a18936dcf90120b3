package io.quorate.transaction;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The keyspaces of the cluster, wherever their replicas are. May be used by any thread.
public interface Participants {
  /// The keyspace with this name.
  Optional<Participant> find(String name);

  List<Participant> all();

  /// The replicas on this node in which transactions are prepared, including those that it is about
  /// to give up. Called on the node's thread.
  default List<LocalParticipant> replicasWithPrepared() {
    return all().stream()
        .filter(LocalParticipant.class::isInstance)
        .map(LocalParticipant.class::cast)
        .filter(LocalParticipant::hasPrepared)
        .toList();
  }

  /// Reads the catalogue of keyspaces again, to learn of those that were created through other
  /// nodes. Unless the outcome is [Outcome.Done], a keyspace that is not found may exist.
  default void refresh(Consumer<Outcome<?>> then) {
    then.accept(new Outcome.Done<>(true, 0));
  }

  /// Whether a keyspace refuses clients because a backup is being loaded into it.
  default boolean isRestoring(String name) {
    return false;
  }

  /// Whether a keyspace was dropped on all nodes. Transactions skip it then.
  boolean isDropped(NodeId participant);
}
