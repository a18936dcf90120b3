package io.quorate.simulator.server;

import io.quorate.bytes.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.SessionState;
import io.quorate.client.Written;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.event.NetworkConditions;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Violation;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// Clients write each key once through the members without a replica, while their links to the
/// replicas fail and replicas restart. The version of a key tells how often it was written.
final class RandomForwarding {
  private static final Rule OUTCOMES = new Rule("ForwardedOutcomesAreTrue");
  private static final Rule SESSIONS = new Rule("ForwardedSessionsReadTheirWrites");
  private static final int STEPS = 100;

  private final PlacedKeyspace keyspace;
  private final World world;
  private final RandomGenerator random;
  private final Map<Bytes, CompletableFuture<Outcome<Written>>> writes = new TreeMap<>();
  private final List<Bytes> missedBySessions = new ArrayList<>();

  private RandomForwarding(PlacedKeyspace keyspace) {
    this.keyspace = keyspace;
    this.world = keyspace.world;
    this.random = world.newRandom("forwarding");
  }

  /// Throws if the simulation of a seed breaks a rule.
  static void simulate(long seed, EngineName engine) {
    try (PlacedKeyspace keyspace = new PlacedKeyspace(seed, engine)) {
      new RandomForwarding(keyspace).run();
      FinalRestore.check(keyspace.cluster);
    }
  }

  /// Returns the rule that the simulation of a seed breaks; empty if there is none.
  static String brokenRule(long seed, EngineName engine) {
    try {
      simulate(seed, engine);
      return "";
    } catch (Violation violation) {
      return violation.rule();
    }
  }

  private void run() {
    List<Bytes> watched = keyspace.watch(1, "k");
    if (random.nextBoolean()) {
      world.network().setConditions(new NetworkConditions(0.05, 0.1, 0, 0.05, 50, 3000, false));
    }
    for (int step = 0; step < STEPS; step++) {
      write(Bytes.utf8("k" + step));
      world.advance(Duration.ofMillis(random.nextInt(150)));
      if (random.nextInt(10) == 0) {
        injectFault();
      }
    }
    world.heal();
    writes.values().forEach(keyspace.cluster::await);
    world.advance(SimulatedCluster.ANSWER_TIME_MAX);
    check(watched);
  }

  private void write(Bytes key) {
    SessionState session = new SessionState();
    var write =
        keyspace.at(1 + random.nextInt(2), client -> client.inSession(session).put(key, key));
    writes.put(key, write);
    var _ =
        write.thenAccept(outcome -> {
          if (outcome instanceof Outcome.Done<?>) {
            var _ =
                keyspace.at(
                    1 + random.nextInt(PlacedKeyspace.MEMBERS),
                    client ->
                        client.inSession(session).get(key, ReadLevel.CAUSAL).keyValues().isEmpty()
                            && missedBySessions.add(key));
          }
        });
  }

  /// Most faults hit the leader, since it gets most calls.
  private void injectFault() {
    Machine replica =
        keyspace
            .cluster
            .groups()
            .getLast()
            .leader()
            .filter(leader -> leader.id().value() >= 3 && random.nextInt(3) > 0)
            .map(leader -> world.machine((int) leader.id().value()))
            .orElseGet(() -> world.machine(3 + random.nextInt(3)));
    long nanos = random.nextLong(Duration.ofSeconds(6).toNanos());
    if (random.nextInt(4) > 0) {
      NodeId forwarder = new NodeId(1 + random.nextInt(2));
      Link link =
          random.nextInt(3) > 0
              ? new Link(replica.id(), forwarder)
              : new Link(forwarder, replica.id());
      world.network().cut(link);
      world.after(nanos, () -> world.network().restore(link));
    } else if (keyspace.cluster.running().size() == PlacedKeyspace.MEMBERS) {
      replica.kill();
      world.after(nanos, replica::start);
    }
  }

  private void check(List<Bytes> watched) {
    List<KeyValue> stored =
        keyspace
            .cluster
            .await(
                keyspace.at(2, client -> client.getPrefix(Bytes.utf8("k"), ReadLevel.LINEARIZABLE)))
            .keyValues();
    Map<Bytes, Long> versions =
        stored.stream().collect(Collectors.toMap(KeyValue::key, KeyValue::version));
    writes.forEach((key, write) -> {
      long times = versions.getOrDefault(key, 0L);
      boolean isTrue =
          switch (write.join()) {
            case Outcome.Done<?> _ -> times == 1;
            case Outcome.Failed<?> _ -> times == 0;
            case Outcome.Unknown<?> _ -> times <= 1;
          };
      OUTCOMES.require(isTrue, "%s was written %d times, but is %s", key, times, write.join());
    });
    SESSIONS.require(missedBySessions.isEmpty(), "sessions have missed %s", missedBySessions);
    List<Bytes> inOrder =
        stored.stream()
            .sorted(Comparator.comparingLong(KeyValue::modRevision))
            .map(KeyValue::key)
            .toList();
    world.await(
        "WatchersCatchUp",
        PlacedKeyspace.LONG,
        () -> !inOrder.isEmpty() && watched.equals(inOrder));
  }
}
