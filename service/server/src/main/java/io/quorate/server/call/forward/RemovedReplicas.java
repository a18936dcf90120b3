package io.quorate.server.call.forward;

import io.quorate.server.call.OpenStreams;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceDuty;
import java.util.HashSet;
import java.util.Set;

/// Ends the streams of replicas that were removed from their groups. Such a replica gets no more
/// entries, so its watches would fall silent and its keep-alives would wait. The members of their
/// clients resume them; see [LastingCall].
///
/// Owned by the node's thread.
public final class RemovedReplicas implements KeyspaceDuty {
  private final KeyspaceRoutes routes;
  private final OpenStreams streams;
  private Catalogue seen = Catalogue.INITIAL;
  private final Set<String> unserved = new HashSet<>();

  public RemovedReplicas(KeyspaceRoutes routes, OpenStreams streams) {
    this.routes = routes;
    this.streams = streams;
  }

  /// Follows the catalogue. To be called before each run of the visits.
  public void reconcile() {
    Catalogue now = routes.catalogue();
    boolean hasLost = false;
    for (var change : now.changesSince(seen)) {
      KeyspaceEntry entry = change.after();
      unserved.remove(change.key());
      if (entry == null) {
        routes.forget(change.key());
      } else if (isUnserved(entry)) {
        unserved.add(entry.name());
        hasLost = true;
      }
    }
    seen = now;
    if (hasLost) {
      streams.loseReplica(unserved::contains);
    }
  }

  @Override
  public void perform(Keyspace keyspace) {
    String name = keyspace.entry().name();
    if (!isUnserved(keyspace.entry())) {
      unserved.remove(name);
    } else if (unserved.add(name)) {
      streams.loseReplica(name::equals);
    }
  }

  @Override
  public boolean isPending(Keyspace keyspace) {
    return isUnserved(keyspace.entry()) && !unserved.contains(keyspace.entry().name());
  }

  private boolean isUnserved(KeyspaceEntry entry) {
    return KeyspaceRoutes.isPlaced(entry) && routes.served(entry.name()).isEmpty();
  }
}
