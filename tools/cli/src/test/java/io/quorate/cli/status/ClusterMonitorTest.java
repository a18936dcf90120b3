package io.quorate.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.cli.route.Request;
import io.quorate.cli.route.Route;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.QuorateServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class ClusterMonitorTest {
  @RegisterExtension static final QuorateServer ETCD = QuorateServer.start(3);

  private static final JsonMapper JSON = JsonMapper.builder().build();

  private static JsonNode ask(ClusterMonitor monitor, String path) {
    Route route = Route.byPath(monitor.routes()).get(path);
    try {
      return JSON.readTree(
          route.handler().answer(new Request(Map.of(), Bytes.EMPTY)).body().toUtf8());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static JsonNode await(ClusterMonitor monitor, String path, Predicate<JsonNode> isMet) {
    return LocalCluster.await(path, () -> Optional.of(ask(monitor, path)).filter(isMet));
  }

  private static long answering(JsonNode cluster) {
    return cluster.get("members").values().stream()
        .filter(each -> each.get("problem").isNull() && !each.get("member").isNull())
        .count();
  }

  @Test
  void members_that_are_not_named_are_found_and_a_dead_one_keeps_its_last_answer() {
    List<Endpoint> named = List.of(ETCD.nodes().getFirst().endpoint());
    try (EtcdClient cluster = EtcdClient.of(named, Duration.ofSeconds(10));
        ClusterMonitor monitor = new ClusterMonitor(named, cluster)) {
      await(monitor, "/api/cluster", found -> answering(found) == 3);
      await(
          monitor,
          "/api/cluster/events",
          found -> found.toString().contains("\"kind\":\"leader_elected\""));

      ETCD.nodes().getLast().kill();
      JsonNode members =
          await(monitor, "/api/cluster", found -> answering(found) == 2).get("members");
      assertThat(members).hasSize(3);
      assertThat(members)
          .filteredOn(each -> !each.get("problem").isNull())
          .singleElement()
          .satisfies(dead -> assertThat(dead.at("/member/voters")).hasSize(3));
    }
  }
}
