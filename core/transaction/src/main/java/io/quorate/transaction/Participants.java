package io.quorate.transaction;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The keyspaces that a node hosts. May be used by any thread.
public interface Participants {
  /// The keyspace with this name.
  Optional<Participant> find(String name);

  List<Participant> all();

  /// Reads the catalogue of keyspaces again, to learn of those that were created through other
  /// nodes. Unless the outcome is [Outcome.Done], a keyspace that is not found may exist.
  default void refresh(Consumer<Outcome<?>> then) {
    then.accept(new Outcome.Done<>(true, 0));
  }

  /// Whether a keyspace was dropped on all nodes. Transactions skip it then.
  boolean isDropped(NodeId participant);
}
