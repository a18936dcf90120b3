package io.quorate.server.keyspace;

import io.quorate.runtime.Outcome;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.KeyspaceEntry;
import java.util.Optional;
import java.util.function.Consumer;

/// The keyspaces that this server hosts. Thread-safe.
public interface Keyspaces {
  /// Number of the group `cluster`, which stores the members and the catalogue of keyspaces.
  long CLUSTER_GROUP = Catalogue.CLUSTER_STATE.group();

  /// Number of the group that stores the decision log of transactions across keyspaces.
  long DECISIONS_GROUP = Catalogue.DECISION_LOG.group();

  /// Finds a hosted keyspace by name.
  Optional<Keyspace> find(String name);

  /// The default keyspace, even if it is closed to clients. Empty after a start until the catalogue
  /// has caught up with its restore.
  default Optional<Keyspace> findDefault() {
    return find(KeyspaceEntry.DEFAULT);
  }

  /// The entry of a keyspace that only some members serve, or none yet. It exists although [#find]
  /// may not find it.
  default Optional<KeyspaceEntry> findPlaced(String name) {
    return Optional.empty();
  }

  /// Reads the catalogue linearizably and hosts all keyspaces in it. If the outcome is not
  /// [Outcome.Done], a keyspace that [#find] does not find may still exist.
  void refresh(Consumer<Outcome<?>> then);

  /// As [#refresh], for a call whose keyspace was not found. May create that keyspace.
  default void refreshFor(String name, Consumer<Outcome<?>> then) {
    refresh(then);
  }

  /// As [#refresh], but gives up after a moment without a leader.
  void tryRefresh(Consumer<Outcome<?>> then);
}
