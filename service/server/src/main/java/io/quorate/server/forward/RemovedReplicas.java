package io.quorate.server.forward;

import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.metadata.OpenStreams;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Ends the streams of replicas that were removed from their groups. Such a replica gets no more
/// entries, so its watches would fall silent and its keep-alives would wait.
///
/// Owned by the node's thread.
public final class RemovedReplicas {
  private final KeyspaceRoutes routes;
  private final OpenStreams streams;
  private Catalogue seen = Catalogue.EMPTY;
  private List<String> placed = List.of();
  private Set<String> unserved = Set.of();

  public RemovedReplicas(KeyspaceRoutes routes, OpenStreams streams) {
    this.routes = routes;
    this.streams = streams;
  }

  /// To be called several times a second.
  @SuppressWarnings("ReferenceEquality") // the same instance until it changes
  public void reconcile() {
    boolean isNewCatalogue = routes.catalogue() != seen;
    if (isNewCatalogue) {
      seen = routes.catalogue();
      placed =
          seen.entries().stream()
              .filter(KeyspaceRoutes::isPlaced)
              .map(KeyspaceEntry::name)
              .toList();
      routes.forgetDropped();
    }
    if (placed.isEmpty()) {
      return;
    }
    Set<String> before = unserved;
    unserved =
        placed.stream().filter(name -> routes.served(name).isEmpty()).collect(Collectors.toSet());
    if (isNewCatalogue || !before.containsAll(unserved)) {
      streams.loseReplica(unserved::contains);
    }
  }
}
