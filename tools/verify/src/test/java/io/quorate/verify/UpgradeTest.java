package io.quorate.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Servers change from an earlier build to the present one, and never back, because an earlier
/// build may not know what the present one has stored.
class UpgradeTest {
  private static final List<String> EARLIER = command("earlier");
  private static final List<String> PRESENT = command("present");

  @TempDir private Path folder;

  private static List<String> command(String name) {
    return List.of("sh", "-c", "exec sleep 100", name, "{name}");
  }

  @Test
  void each_upgrade_takes_another_server() {
    try (LocalCluster cluster = new LocalCluster(folder, 3, EARLIER, List.of())) {
      FaultTarget target =
          new FaultTarget(
              cluster,
              Protocol.ETCD,
              new SplittableRandom(1),
              (_, _) -> {},
              List.of(EARLIER, PRESENT),
              Map.of());
      cluster.nodes().forEach(ServerProcess::start);

      for (int left = 3; left > 0; left--) {
        assertThat(target.earlierNodes()).hasSize(left);
        Fault.UPGRADE.begin(target).end().run();
      }

      assertThat(cluster.nodes()).allMatch(ServerProcess::isAlive);
      ServerProcess node = cluster.nodes().getFirst();
      assertThat(target.replacementFor(node).command()).isEqualTo(PRESENT);
      node.kill();
    }
  }
}
