package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.protocol.NodeId;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class NodeMetricsTest {
  @TempDir private Path folder;
  private final MeterRegistry registry = new SimpleMeterRegistry();

  @Test
  void the_meters_follow_writes_and_the_loss_of_a_leader() {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1)) {
      nodes.found(1, 2, 3);
      new NodeMetrics(nodes.node(1)).bindTo(registry);
      nodes.lead(3, 1);
      nodes.write(1, "a");
      long index = nodes.group(1, 1).status().appliedIndex();
      assertThat(gauge("applied.index", 1)).isGreaterThanOrEqualTo(index).isPositive();
      assertThat(gauge("commit.index", 1)).isGreaterThanOrEqualTo(index);
      FunctionCounter changes =
          registry.get("quorate.group.leader.changes").tag("group", "1").functionCounter();
      LiveMembersTest.await(() ->
          gauge("leader", 1)
              == nodes.group(2, 1).status().engine().leader().map(NodeId::value).orElse(-1L));
      double before = changes.count();
      nodes.stop(3);
      nodes.lead(2, 1);
      LiveMembersTest.await(() -> gauge("leader", 1) == 2 && changes.count() > before);

      assertThat(registry.get("quorate.log.syncs").tag("node", "1").functionTimer().count())
          .isPositive();
      for (String name : List.of("log.written", "peer.sent", "peer.received")) {
        assertThat(registry.get("quorate." + name).functionCounter().count()).isPositive();
      }
    }
  }

  @Test
  void a_group_has_meters_while_it_is_hosted() {
    try (LiveNode node = LiveNode.open(new EmbeddedNodes(folder, 1).settings(1, 2))) {
      new NodeMetrics(node).bindTo(registry);
      node.host(5, new Notes());
      assertThat(gauge("leader", 5)).isZero();
      node.drop(5);
      assertThat(registry.getMeters())
          .isNotEmpty()
          .noneMatch(meter -> meter.getId().getTag("group") != null);
    }
  }

  private double gauge(String name, long group) {
    return registry.get("quorate.group." + name).tag("group", Long.toString(group)).gauge().value();
  }
}
