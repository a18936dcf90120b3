package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.SlowTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The keyspace `lost` is on the members 1 and 2, and member 2 is down.
@SlowTest
@Timeout(120)
class LostTenantTest {
  @Test
  void a_keyspace_without_a_majority_is_in_the_metrics_and_keeps_no_member_unready(
      @TempDir Path folder) throws InterruptedException {
    try (PlacedCluster cluster = new PlacedCluster(3, folder)) {
      cluster.create("lost", 1, 2);
      cluster.kill(2);
      String finding =
          "quorate_finding{kind=\"no_majority\",severity=\"critical\",keyspace=\"lost\"} 1";
      TestServer withoutReplica = cluster.server(0);
      withoutReplica.await(
          "the finding", () -> withoutReplica.get("/metrics").body().contains(finding));

      cluster.kill(1);
      cluster.restart(1);
      TestServer restarted = cluster.server(1);
      restarted.await(
          "the wait for the keyspace alone",
          () -> restarted.get("/readyz").body().contains("still receives keyspace lost"));
      while (restarted.get("/readyz").statusCode() != 200) {
        Thread.sleep(500); // the timeout of the class ends this
      }
      assertThat(restarted.get("/metrics").body()).contains(finding);
    }
  }
}
