package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.PatroniCluster.Database;
import io.quorate.cli.process.Quorate;
import io.quorate.testkit.ClusterTiming;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Patroni keeps the leader lock of two PostgreSQL servers in a cluster of this program, through
/// the JSON gateway: with leases, txns and watches.
@SystemTest
@Timeout(600)
class PatroniProcessTest {
  /// How long a server leads without renewing its lock, in election timeouts of the other cluster.
  private static final int ELECTIONS = 3;

  @TempDir private Path folder;

  @Test
  void postgresql_keeps_one_leader_and_all_writes_when_leaders_are_killed() throws Exception {
    PatroniCluster.requireInstalled();
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    ClusterTiming timing = ClusterTiming.ofThisMachine();
    Duration retryTimeout = timing.electionTimeout().multipliedBy(ELECTIONS);
    try (LocalCluster cluster = new LocalCluster(folder, 3, Quorate.server(), timing.flags());
        PatroniCluster databases = new PatroniCluster(folder, cluster.endpoints())) {
      cluster.start();
      databases.start(retryTimeout);

      Database former = databases.awaitWrite();
      former.kill();
      Database leader = databases.awaitWrite();
      assertThat(leader).isNotEqualTo(former);

      former.start();
      ServerProcess lockLeader = cluster.leader();
      lockLeader.kill();
      assertThat(databases.writeFor(retryTimeout.plusSeconds(2))).containsExactly(leader);

      databases.awaitReplicaOf(leader);
      databases.awaitAllWrites(leader);
      databases.awaitAllWrites(former);
    }
  }
}
