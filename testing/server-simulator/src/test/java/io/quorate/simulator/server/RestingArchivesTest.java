package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.archive.ArchiveStatus;
import io.quorate.api.archive.ArchivesGrpc;
import io.quorate.api.archive.KeyspacePosition;
import io.quorate.api.archive.ReadPositionRequest;
import io.quorate.simulator.world.Settings;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RestingArchivesTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1, 3, Settings.ORDINARY);

  @Test
  void an_idle_replica_with_too_many_archives_keeps_those_that_the_cluster_lists() {
    cluster.found();
    cluster.world.advance(Duration.ofSeconds(10));
    var status = ArchiveStatus.newBuilder().setLocation("listed").build();
    cluster.await(
        cluster.begin(
            cluster.server(1), client -> client.call(ArchivesGrpc.getReportMethod(), status)));
    long listed = markOf("listed");
    long unlisted = markOf("unlisted");
    cluster.world.advance(Duration.ofSeconds(5));
    assertThat(markOf("unlisted")).isEqualTo(unlisted);

    for (int i = 0; i < 7; i++) {
      var _ = markOf("other-" + i);
    }
    cluster.world.advance(Duration.ofSeconds(5));
    assertThat(markOf("listed")).isEqualTo(listed);
    assertThat(markOf("unlisted")).isNotEqualTo(unlisted);
  }

  /// A replica that has forgotten an archive gives it another transaction mark.
  private long markOf(String archive) {
    return read(archive, read(archive, 0).getRevision()).getTransactionMark();
  }

  private KeyspacePosition read(String archive, long archivedRevision) {
    var request =
        ReadPositionRequest.newBuilder()
            .setTimeline(cluster.server(1).core().clusterState().timeline())
            .setGroup(SimulatedServer.DEFAULT_GROUP)
            .setArchive(archive)
            .setArchivedRevision(archivedRevision)
            .setKeepMillis(1000)
            .build();
    return cluster.await(
        cluster.begin(
            cluster.server(1),
            client -> client.call(ArchivesGrpc.getReadPositionMethod(), request)));
  }
}
