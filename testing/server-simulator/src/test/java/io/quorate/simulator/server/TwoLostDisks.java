package io.quorate.simulator.server;

import io.quorate.client.KeyspaceOptions;
import io.quorate.client.PlacementOptions;
import io.quorate.protocol.EngineName;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.Placement;
import io.quorate.simulator.server.AutoCluster.Host;
import io.quorate.simulator.world.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// Two of five servers lose their disks and replace themselves before a keyspace with five replicas
/// is repaired. A pause of the moves stands for the wait behind other keyspaces.
final class TwoLostDisks {
  private static final Duration RECOVERY = Duration.ofSeconds(30);

  private TwoLostDisks() {}

  /// Throws if the simulation of a seed breaks a rule.
  static void simulate(long seed, EngineName engine) {
    try (AutoCluster cluster = new AutoCluster(seed, 5, engine)) {
      List<Host> hosts =
          IntStream.rangeClosed(1, 5).mapToObj(each -> cluster.add(each, true)).toList();
      startAll(cluster, hosts);
      SimulatedServer server = hosts.getFirst().server().orElseThrow();
      KeyspaceOptions five = KeyspaceOptions.NONE.withReplicas(5);
      var _ =
          cluster.await(
              cluster.begin(server, client -> client.keyspaceAdmin().create("blue", five)));

      pauseMoves(cluster, server, true);
      for (Host host : hosts.subList(3, 5)) {
        host.wipe();
        startAll(cluster, hosts);
      }
      cluster.world.advance(Duration.ofSeconds(20));
      for (Host host : hosts.subList(3, 5)) {
        new Rule("ReplacementsAwaitRepairs")
            .require(!isReady(host), "%s is ready, and blue lacks replicas", host);
      }
      pauseMoves(cluster, server, false);

      ClusterState state = server.core().clusterState();
      cluster.world.await(
          "RemovedMembersAreReplaced",
          RECOVERY,
          () ->
              !placement(state).isMoving()
                  && placement(state).members().equals(Set.copyOf(state.memberIds())),
          () ->
              "the members are %s, and blue has %s".formatted(state.memberIds(), placement(state)));
      cluster.world.await(
          "RepairedMembersTurnReady",
          RECOVERY,
          () -> hosts.stream().allMatch(TwoLostDisks::isReady),
          hosts::toString);
    }
  }

  private static boolean isReady(Host host) {
    return host.server().orElseThrow().core().unreadiness().isEmpty();
  }

  private static Placement placement(ClusterState state) {
    return state.catalogue().byName().get("blue").placement();
  }

  private static void startAll(AutoCluster cluster, List<Host> hosts) {
    hosts.forEach(Host::start);
    cluster.world.await(
        "ServersJoinByThemselves",
        RECOVERY,
        () -> hosts.stream().allMatch(host -> startedMembersKnownTo(host) == hosts.size()),
        hosts::toString);
  }

  private static long startedMembersKnownTo(Host host) {
    return host.server().stream()
        .flatMap(server -> server.core().clusterState().members().stream())
        .filter(Member::hasStarted)
        .count();
  }

  private static void pauseMoves(AutoCluster cluster, SimulatedServer server, boolean isPaused) {
    PlacementOptions options = PlacementOptions.NONE.withPaused(isPaused);
    var _ =
        cluster.await(
            cluster.begin(server, client -> client.keyspaceAdmin().configurePlacement(options)));
  }
}
