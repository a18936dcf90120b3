package io.quorate.simulator.server;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.world.Application;
import io.quorate.simulator.world.NodeProcess;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Servers 1, 2 and 3, which have founded a cluster, in a world without faults.
final class SimulatedCluster implements Application {
  private static final Configuration FOUNDERS =
      Configuration.of(List.of(new NodeId(1), new NodeId(2), new NodeId(3)));

  final World world;
  private final Map<NodeId, SimulatedServer> servers = new TreeMap<>();

  /// @param machines of the world; those above 3 are not in the cluster
  SimulatedCluster(int machines) {
    this.world = new World(1, machines, Settings.ORDINARY, false, this);
  }

  @Override
  public void start(NodeProcess node) {
    servers.put(
        node.id(),
        new SimulatedServer(
            node,
            FOUNDERS,
            Duration.ofMillis(100),
            Duration.ofSeconds(7),
            () -> 9,
            false,
            world.newRandom("server")));
  }

  @Override
  public List<Observer> observers(EngineName engine) {
    return List.of();
  }

  /// Starts the servers, and waits until they have leaders and know each other.
  void start() {
    world.start();
    world.await(
        "leaders",
        Duration.ofSeconds(20),
        () -> group(1).leader().isPresent() && group(2).leader().isPresent());
    world.advance(Duration.ofSeconds(3));
  }

  Collection<SimulatedServer> servers() {
    return servers.values();
  }

  SimulatedServer server(int number) {
    return Objects.requireNonNull(servers.get(new NodeId(number)));
  }

  private ReplicatedGroup group(long number) {
    return world.machine(1).groups().stream()
        .filter(group -> group.number() == number)
        .findFirst()
        .orElseThrow();
  }

  /// The server that leads a group: 1 holds the cluster's state, and 2 the default keyspace.
  SimulatedServer leader(long group) {
    return Objects.requireNonNull(servers.get(group(group).leader().orElseThrow().machine().id()));
  }
}
