package io.quorate.simulator.server;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.simulator.event.NetworkConditions;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.Violation;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// Three simulated servers, whose default keyspace gets bursts of puts at its leader. Simulated
/// processors take no time, so fairness shows in the number of entries that the flood puts in front
/// of those of other keyspaces.
final class FloodedKeyspace implements AutoCloseable {
  static final String OTHER = "other";
  static final Bytes KEY = Bytes.utf8("k");
  static final int BURST = 500;
  static final Duration ONE_WAY = Duration.ofMillis(20);
  private static final Rule TURNS = new Rule("KeyspacesTakeTurns");

  final SimulatedCluster cluster;
  final World world;

  FloodedKeyspace(long seed, EngineName engine, String... serverFlags) {
    cluster =
        new SimulatedCluster(seed, 3, Settings.ORDINARY.withEngine(engine)) {
          @Override
          List<String> flags(NodeId server) {
            return List.of(serverFlags);
          }
        };
    world = cluster.world;
    cluster.found();
    var _ = cluster.await(cluster.begin(cluster.server(1), client -> client.createKeyspace(OTHER)));
    world.advance(Duration.ofSeconds(3));
  }

  /// Returns the rule that the simulation of a seed breaks; empty if there is none.
  static String brokenRule(long seed, EngineName engine) {
    try (FloodedKeyspace flooded = new FloodedKeyspace(seed, engine)) {
      flooded.writeToBoth();
      long entries = flooded.burst();
      TURNS.require(
          entries <= BURST / 5, "the flood has put %d entries into the log at once", entries);
      return "";
    } catch (Violation violation) {
      return violation.rule();
    }
  }

  private SimulatedServer leader() {
    return cluster.leader(SimulatedServer.DEFAULT_GROUP);
  }

  /// Makes both keyspaces active, at another member than the flooded one.
  void writeToBoth() {
    EtcdClient client =
        cluster.client(ClientRoute.DIRECT, new NodeId(leader().life().id().value() % 3 + 1));
    var _ = cluster.await(client.putAsync(KEY, KEY)).orElseThrow();
    var _ = cluster.await(client.inKeyspace(OTHER).putAsync(KEY, KEY)).orElseThrow();
    world.advance(Duration.ofSeconds(1));
  }

  /// Waits for the success of a burst, and returns the entries that were appended before the first
  /// one was committed.
  long burst() {
    int micros = (int) ONE_WAY.toMillis() * 1000;
    world.network().setConditions(NetworkConditions.lossless(micros, micros, true));
    Group<?, ?> group = leader().core().groups().getFirst();
    EtcdClient client = cluster.client(ClientRoute.DIRECT, leader().life().id());
    long before = group.status().engine().lastIndex();
    var puts = IntStream.range(0, BURST).mapToObj(_ -> client.putAsync(KEY, KEY)).toList();
    world.await(
        "the first entry",
        SimulatedCluster.ANSWER_TIME_MAX,
        () -> group.status().engine().lastIndex() > before);
    world.advance(ONE_WAY);
    long entries = group.status().engine().lastIndex() - before;
    puts.forEach(put -> cluster.await(put).orElseThrow());
    return entries;
  }

  @Override
  public void close() {
    cluster.close();
  }
}
