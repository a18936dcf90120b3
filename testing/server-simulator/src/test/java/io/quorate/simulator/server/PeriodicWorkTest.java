package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.protocol.EngineName;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Settings;
import io.quorate.testsupport.SlowTest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Counts what four servers with placed keyspaces do between requests.
class PeriodicWorkTest {
  private static final int MEMBERS = 4;
  private static final int KEYSPACES = 24;
  private static final Bytes KEY = Bytes.utf8("k");

  /// An announcement takes 16 bytes for each keyspace, and a member's report more.
  private static final int LIST_BYTES_MIN = 16 * KEYSPACES;

  /// The packets between members that are long enough to list the keyspaces.
  private int lists;

  private int longestPacket;

  @AutoClose
  private final SimulatedCluster cluster =
      new SimulatedCluster(1, MEMBERS, MEMBERS, Settings.ORDINARY.withQuiescence(), false) {
        @Override
        public List<Observer> observers(EngineName engine) {
          Observer.OnSend counter =
              (_, _, message) -> {
                if (message instanceof PeerMessage.Notice(var group, var content)
                    && group == Keyspaces.CLUSTER_GROUP
                    && content.length() >= LIST_BYTES_MIN) {
                  lists++;
                  longestPacket = Math.max(longestPacket, content.length());
                }
              };
          return List.of(counter);
        }
      };

  @BeforeEach
  void createKeyspaces() {
    cluster.found();
    var threeReplicas =
        new PlacementCommand.Configure(
            Optional.of(3), Optional.empty(), Optional.empty(), Optional.empty());
    var _ =
        cluster
            .await(cluster.server(1).core().groups().getLast().submit(threeReplicas.encode()))
            .orElseThrow();
    for (int i = 0; i < KEYSPACES; i++) {
      String name = "t" + i;
      var _ =
          cluster.await(cluster.begin(cluster.server(1), client -> client.createKeyspace(name)));
    }
    cluster.world.advance(Duration.ofSeconds(30));
  }

  private long visits() {
    return cluster.running().stream().mapToLong(server -> server.core().visitCount()).sum();
  }

  @Test
  void only_the_replicas_of_a_keyspace_that_writes_are_visited() {
    long before = visits();
    cluster.world.advance(Duration.ofSeconds(10));
    assertThat(visits()).isEqualTo(before);

    EtcdClient client = cluster.client(ClientRoute.DIRECT, cluster.server(1).life().id());
    var _ = cluster.await(client.inKeyspace("t0").putAsync(KEY, KEY)).orElseThrow();
    cluster.world.advance(Duration.ofSeconds(10));
    assertThat(visits() - before).isBetween(3L, 6L);
  }

  @SlowTest
  @Test
  void at_rest_no_replicas_are_listed_and_no_leaders_are_announced() {
    cluster.world.advance(Duration.ofSeconds(30));
    lists = 0;
    cluster.world.advance(Duration.ofSeconds(60));
    assertThat(lists).isZero();
  }

  /// A report takes about 200 bytes for each replica, and always has the two internal groups.
  @Test
  void a_poll_gets_only_the_replicas_that_have_changed() {
    assertThat(usedKeyspaces()).isEmpty();
    EtcdClient client = cluster.client(ClientRoute.DIRECT, cluster.server(1).life().id());
    String remote =
        cluster.server(1).core().clusterState().catalogue().entries().stream()
            .filter(each -> !each.placement().isHeldBy(cluster.server(1).life().id()))
            .findFirst()
            .orElseThrow()
            .name();
    var _ = cluster.await(client.inKeyspace(remote).putAsync(KEY, KEY)).orElseThrow();
    cluster.world.advance(Duration.ofSeconds(1));
    longestPacket = 0;
    assertThat(usedKeyspaces()).containsExactly(remote);
    assertThat(usedKeyspaces()).containsExactly(remote);
    assertThat(longestPacket).isBetween(LIST_BYTES_MIN, 800);
  }

  /// The member polls the others for the sizes of the keyspaces that it does not hold.
  private List<String> usedKeyspaces() {
    return cluster
        .await(cluster.begin(cluster.server(1), client -> client.keyspaceAdmin().listInfos()))
        .stream()
        .filter(each -> each.getBytesInUse() != 0)
        .map(each -> each.getName())
        .toList();
  }

  /// Without an announcement, a member gives no leadership away.
  @SlowTest
  @Test
  void leaders_are_spread_again_after_a_restart() {
    long planner = cluster.leader(Keyspaces.CLUSTER_GROUP).life().id().value();
    int restarted = (int) planner % MEMBERS + 1;
    cluster.world.machine(restarted).kill();
    cluster.world.advance(Duration.ofSeconds(15));
    cluster.world.machine(restarted).start();
    cluster.world.await(
        "leaderships for the restarted member",
        Duration.ofSeconds(120),
        () ->
            cluster.server(restarted).core().groups().stream()
                    .filter(group -> group.status().engine().leads())
                    .count()
                >= KEYSPACES / MEMBERS - 1);
  }
}
