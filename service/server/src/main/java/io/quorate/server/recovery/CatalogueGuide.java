package io.quorate.server.recovery;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.recovery.RebuildGuide;
import io.quorate.runtime.recovery.RebuildGuide.Listing;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.keyspace.Keyspaces;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Gives a server that rebuilds its disk the catalogue from the cluster state that it fetches.
public final class CatalogueGuide {
  private CatalogueGuide() {}

  public static RebuildGuide of(NodeId self) {
    return new RebuildGuide(
        (group, content) -> group == Keyspaces.CLUSTER_GROUP ? read(self, content) : Listing.EMPTY,
        new ClientWrites(),
        "Start these members. If one is lost for good, restore or drop the keyspaces for which 'quorate status' shows no majority, and run 'quorate member remove'",
        "If a keyspace has no majority without this member, the rebuild continues after 'quorate keyspace restore NAME FILE --replace' or 'quorate keyspace drop NAME --force'; 'quorate keyspace list' shows the groups");
  }

  private static Listing read(NodeId self, InputStream content) throws IOException {
    ClusterState state = new ClusterState();
    state.load(content).run();
    Map<Long, String> names = new TreeMap<>();
    Set<Long> heldGroups = new TreeSet<>();
    for (KeyspaceEntry entry : state.catalogue().entries()) {
      names.put(entry.group(), "keyspace " + entry.name());
      if (!entry.placement().isEverywhere() && entry.placement().isHeldBy(self)) {
        heldGroups.add(entry.group());
      }
    }
    return new Listing(names, heldGroups);
  }
}
