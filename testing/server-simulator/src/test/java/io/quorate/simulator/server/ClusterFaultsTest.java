package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyValue;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.protocol.EngineName;
import io.quorate.simulator.world.Settings;
import io.quorate.testsupport.Seeds;
import io.quorate.workloads.Cluster;
import io.quorate.workloads.ClusterFaults;
import io.quorate.workloads.Happening;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The faults of `quorate verify`, in virtual time.
class ClusterFaultsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Duration RETRY = Duration.ofMillis(100);

  /// Longer than an election.
  private static final Duration FAULT = Duration.ofSeconds(3);

  @ParameterizedTest
  @EnumSource
  void every_node_has_the_confirmed_writes_and_serves_after_each_fault(EngineName engine) {
    Seeds.of(1, 2, 5).forEach(seed -> run(engine, seed));
  }

  private static void run(EngineName engine, long seed) {
    try (SimulatedCluster cluster =
        new SimulatedCluster(seed, 3, Settings.ORDINARY.withEngine(engine))) {
      cluster.found();
      CompletableFuture<Void> over = new CompletableFuture<>();

      cluster
          .clientProcess()
          .startThread(() -> {
            causeAll(new ClusterFaults<>(cluster, cluster.world.newRandom("faults")));
            over.complete(null);
          });

      cluster.world.await("AllNodesServe", Duration.ofMinutes(5), over::isDone);
    }
  }

  private static <N> void causeAll(ClusterFaults<N> faults) {
    Cluster<N> cluster = faults.cluster();
    List<Supplier<Happening>> all =
        List.of(
            faults::kill,
            faults::restart,
            faults::partition,
            faults::bridge,
            faults::oneWay,
            () -> damage(cluster, faults.anyNode()));
    List<Bytes> confirmed = new ArrayList<>();
    for (Supplier<Happening> fault : all) {
      Happening happening = fault.get();
      pause(cluster, FAULT);
      if (happening.leavesMajority()) {
        Bytes key = Bytes.utf8(happening.description());
        put(cluster, cluster.nodes(), key);
        confirmed.add(key);
      }
      happening.end().run();
      for (N node : cluster.nodes()) {
        put(cluster, List.of(node), Bytes.utf8("served"));
        assertThat(keys(cluster, node)).as(happening.description()).containsAll(confirmed);
      }
    }
  }

  private static <N> Happening damage(Cluster<N> cluster, N node) {
    cluster.stop(node);
    return new Happening(cluster.damage(node), () -> cluster.start(node));
  }

  /// Tries one node after another until the write is confirmed.
  private static <N> void put(Cluster<N> cluster, List<N> nodes, Bytes key) {
    for (int attempt = 0; ; attempt++) {
      try (EtcdClient client =
          cluster.client(List.of(nodes.get(attempt % nodes.size())), TIMEOUT)) {
        if (client.put(key, key) instanceof Outcome.Done) {
          return;
        }
      }
      pause(cluster, RETRY);
    }
  }

  private static <N> List<Bytes> keys(Cluster<N> cluster, N node) {
    while (true) {
      try (EtcdClient client = cluster.client(List.of(node), TIMEOUT)) {
        return client.getPrefix(Bytes.EMPTY, ReadLevel.LINEARIZABLE).keyValues().stream()
            .map(KeyValue::key)
            .toList();
      } catch (EtcdException _) {
        pause(cluster, RETRY);
      }
    }
  }

  private static void pause(Cluster<?> cluster, Duration time) {
    try {
      cluster.clientProcess().pause(time.toMillis());
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
