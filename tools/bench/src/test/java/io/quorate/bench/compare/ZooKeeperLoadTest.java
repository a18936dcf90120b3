package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.load.ZooKeeperLoad;
import io.quorate.bench.load.ZooKeeperLoad.Request;
import io.quorate.client.Endpoint;
import io.quorate.client.LoadResult;
import io.quorate.testkit.QuorateServer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ZooKeeperLoadTest {
  @TempDir private Path folder;

  @Test
  void requests_of_each_kind_are_measured() throws Exception {
    try (QuorateServer server = QuorateServer.start(1, "--zookeeper-listen=127.0.0.1:0");
        ZooKeeperLoad load =
            new ZooKeeperLoad(Endpoint.parseList(server.zooKeeperConnectString()), 3, 10)) {
      load.prepare();
      for (Request request : Request.values()) {
        LoadResult result = load.measure(request, 30, 500);

        assertThat(result.succeeded()).as("%s", request).isEqualTo(500);
        assertThat(result.latencies().p50()).isPositive();
        assertThat(result.latencies().max()).isGreaterThanOrEqualTo(result.latencies().p99());
      }
    }
  }

  @Test
  void a_release_of_zookeeper_is_known_by_its_library() throws Exception {
    assertThat(ZooKeeperServers.version(folder)).isEmpty();
    Path lib = Files.createDirectory(folder.resolve("lib"));
    Files.createFile(lib.resolve("zookeeper-jute-3.9.6.jar"));
    assertThat(ZooKeeperServers.version(folder)).isEmpty();
    Files.createFile(lib.resolve("zookeeper-3.9.6.jar"));
    assertThat(ZooKeeperServers.version(folder)).contains("3.9.6");
  }
}
