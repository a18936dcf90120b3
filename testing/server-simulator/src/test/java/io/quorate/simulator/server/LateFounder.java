package io.quorate.simulator.server;

import io.quorate.client.PlacementOptions;
import io.quorate.protocol.EngineName;
import io.quorate.server.cluster.ClusterState;
import io.quorate.simulator.server.AutoCluster.Host;
import io.quorate.simulator.world.Rule;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// Five servers in three zones found a cluster, and the last one dies before it names its zone.
final class LateFounder {
  private static final Rule VOTES_ARE_KEPT = new Rule("FoundersKeepTheirVotes");

  private LateFounder() {}

  /// Throws if the simulation of a seed breaks a rule.
  static void simulate(long seed, EngineName engine, boolean hasDefaultReplicas) {
    try (AutoCluster cluster = new AutoCluster(seed, 5, engine)) {
      List<Host> hosts =
          IntStream.rangeClosed(1, 5).mapToObj(each -> cluster.add(each, true)).toList();
      hosts.forEach(Host::start);
      Host last = hosts.getLast();
      cluster.world.await("ServersFound", Duration.ofSeconds(20), () -> last.log().isPresent());
      last.kill();
      Host first = hosts.getFirst();
      cluster.world.await(
          "ServersFound",
          Duration.ofSeconds(20),
          () ->
              first
                  .server()
                  .filter(its -> !its.core().clusterState().members().isEmpty())
                  .isPresent());
      SimulatedServer server = first.server().orElseThrow();
      if (hasDefaultReplicas) {
        PlacementOptions three = PlacementOptions.NONE.withDefaultReplicas(3);
        var _ =
            cluster.await(
                cluster.begin(server, client -> client.keyspaceAdmin().configurePlacement(three)));
      }

      cluster.world.advance(Duration.ofSeconds(6));
      ClusterState state = server.core().clusterState();
      int chosen = state.placementSettings().voters().size();
      VOTES_ARE_KEPT.require(chosen == 0 || chosen == 5, "%d of five founders vote", chosen);

      cluster.world.await(
          "VotersFollowTheZones",
          Duration.ofSeconds(20),
          () -> state.placementSettings().voters().size() == 3);
    }
  }
}
