package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Found;
import io.quorate.client.ReadLevel;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import io.quorate.workloads.testbed.Wiretap;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// One keyspace has no leader, and the others have.
class KeyspaceWithoutLeaderTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final String OTHER = "orders";

  /// Two of the machines are not in use.
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1, 5, Settings.ORDINARY);

  private final World world = cluster.world;

  private <A> A askRequiringLeader(Function<EtcdClient, A> request) {
    Wiretap header =
        new Wiretap() {
          @Override
          public void begins(Metadata headers) {
            headers.put(Wiretap.header("hasleader"), "true");
          }
        };
    return cluster.await(
        cluster.begin(ClientRoute.DIRECT.withWiretap(header), cluster.server(1), request));
  }

  private Found read(String keyspace) {
    return askRequiringLeader(
        client -> client.inKeyspace(keyspace).get(Bytes.utf8("key"), ReadLevel.LINEARIZABLE));
  }

  private List<Group<?, ?>> replicasOfDefault() {
    return cluster.running().stream()
        .<Group<?, ?>>map(server -> server.core().groups().getFirst())
        .toList();
  }

  private boolean hasLeader() {
    return replicasOfDefault().stream()
        .anyMatch(replica -> replica.status().engine().leader().isPresent());
  }

  @Test
  void calls_that_require_a_leader_go_on_in_other_keyspaces() {
    cluster.found();
    askRequiringLeader(client -> client.createKeyspace(OTHER));

    Configuration missing = Configuration.of(List.of(new NodeId(1), new NodeId(4), new NodeId(5)));
    for (Group<?, ?> replica : replicasOfDefault()) {
      var _ = replica.changeMembers(missing, replica.status().engine().commitIndex(), false);
    }
    world.await("no leader", LONG, () -> !hasLeader());
    assertThatThrownBy(() -> read("default")).hasMessageEndingWith("etcdserver: no leader");
    assertThat(read(OTHER).keyValues()).isEmpty();
  }
}
