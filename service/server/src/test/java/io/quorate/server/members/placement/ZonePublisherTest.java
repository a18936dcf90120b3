package io.quorate.server.members.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.HostPort;
import io.quorate.net.tls.Tls;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ZonePublisherTest {
  private static final NodeId SELF = new NodeId(1);

  private final ClusterState state = new ClusterState();

  @Test
  void the_zone_follows_the_flag_once_the_cluster_version_allows_it(@TempDir Path folder)
      throws Exception {
    Map<NodeId, List<HostPort>> peers = Map.of(SELF, List.of(new HostPort("127.0.0.1", 1)));
    try (LiveNode node =
        LiveNode.openWithoutSyncs(
            new LiveNode.Settings(
                folder, 1, SELF, peers, List.of(), Tls.none(), NodeOptions.DEFAULT))) {
      Group<ClusterState, ClusterAnswer> cluster = node.host(1, state);
      node.start();
      found(cluster);
      assertThat(zoneAfter(node, cluster, "east", ClusterVersion.INITIAL)).isEmpty();
      assertThat(zoneAfter(node, cluster, "east", ClusterVersion.LATEST)).isEqualTo("east");
      assertThat(zoneAfter(node, cluster, "", ClusterVersion.LATEST)).isEmpty();
    }
  }

  private String zoneAfter(
      LiveNode node,
      Group<ClusterState, ClusterAnswer> cluster,
      String flag,
      ClusterVersion version)
      throws Exception {
    node.handle()
        .loop()
        .call(() -> {
          new ZonePublisher(state, cluster, flag).reconcile(version);
          return true;
        });
    found(cluster); // has no effect, and is applied after the publisher's command
    return state.placementSettings().zoneOf(SELF);
  }

  private static void found(Group<ClusterState, ClusterAnswer> cluster) throws Exception {
    Member self = Member.added(SELF.value(), List.of(), false);
    assertThat(
            cluster
                .submit(new MemberCommand.FoundCluster(List.of(self)).encode())
                .get(20, TimeUnit.SECONDS))
        .isInstanceOf(Outcome.Done.class);
  }
}
