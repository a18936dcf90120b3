package io.quorate.simulator.scaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ScalingTest {
  private static final Duration LENGTH = Duration.ofMillis(200);
  private static final Duration LONG = Duration.ofSeconds(1);

  private static Deployment deployment(EngineName engine, int nodes, int groups) {
    return new Deployment(engine, nodes, groups, 3, CostModel.DEFAULT, 1);
  }

  private static Load load(EngineName engine, int nodes, int groupsPerNode, int outstanding) {
    return new Load(deployment(engine, nodes, nodes * groupsPerNode), outstanding, LENGTH);
  }

  // ---- throughput

  @ParameterizedTest
  @EnumSource
  void throughput_grows_with_the_number_of_nodes(EngineName engine) {
    for (int groupsPerNode : new int[] {1, 8}) {
      Throughput few = Scaling.measure(load(engine, 4, groupsPerNode, 4));
      Throughput many = Scaling.measure(load(engine, 8, groupsPerNode, 4));
      assertThat(many.commandsPerSecond() / few.commandsPerSecond())
          .as("%d groups on each of 4 and 8 nodes", groupsPerNode)
          .isGreaterThan(1.8);
      assertThat(many.failed()).isZero();
    }
  }

  /// When the processors are busy, more groups on the same nodes do not increase the throughput.
  @Test
  void processors_limit_the_throughput() {
    Throughput busy = Scaling.measure(new Load(deployment(EngineName.RAFT, 3, 24), 32, LONG));
    Throughput busier = Scaling.measure(new Load(deployment(EngineName.RAFT, 3, 48), 32, LONG));
    assertThat(busy.busy()).isGreaterThan(0.8);
    assertThat(busier.commandsPerSecond() / busy.commandsPerSecond()).isCloseTo(1, within(0.1));
    assertThat(busier.p50Millis()).isGreaterThan(1.5 * busy.p50Millis());
  }

  /// See [CostModel] for the measured costs.
  @Test
  void a_command_takes_as_much_processor_time_as_a_measured_put() {
    Deployment one = deployment(EngineName.RAFT, 3, 1);
    Throughput throughput = Scaling.measure(new Load(one, 1000, Duration.ofSeconds(4)));
    double micros = 3 * throughput.busy() / throughput.commandsPerSecond() * 1e6;
    assertThat(micros).isCloseTo(91, within(2.0));
  }

  @Test
  void a_single_command_takes_one_sync_and_one_round_trip() {
    Load load = new Load(deployment(EngineName.RAFT, 3, 1), 1, LENGTH);
    assertThat(Scaling.measure(load).p50Millis()).isBetween(1.4, 2.0);
  }

  @ParameterizedTest
  @EnumSource
  void the_same_seed_gives_the_same_result(EngineName engine) {
    Load load = load(engine, 5, 3, 2);
    assertThat(Scaling.measure(load)).isEqualTo(Scaling.measure(load));
    assertThat(Scaling.measureIdle(load.deployment()))
        .isEqualTo(Scaling.measureIdle(load.deployment()));
  }

  // ---- correctness

  @ParameterizedTest
  @EnumSource
  void every_member_applies_each_command_of_its_group_once(EngineName engine) {
    ScalingCluster cluster = new ScalingCluster(deployment(engine, 5, 10));
    cluster.electPlannedLeaders();
    ClosedLoop clients = new ClosedLoop(cluster);
    clients.begin(3);
    cluster.advance(LENGTH);
    clients.end();
    assertThat(clients.failed()).isZero();
    for (int group = 0; group < 10; group++) {
      int done = cluster.members(group).getFirst().counter().count();
      assertThat(done).as("commands of group %d", group).isGreaterThan(100);
      assertThat(cluster.members(group))
          .extracting(member -> member.counter().count())
          .containsOnly(done);
    }
  }

  @Test
  void a_duplicate_or_misdirected_command_is_detected() {
    CommandCounter counter = new CommandCounter(3, () -> {});
    assertThat(counter.apply(1, CommandCounter.command(3, 0))).isEqualTo(1);
    assertThatThrownBy(() -> counter.apply(2, CommandCounter.command(3, 0)))
        .hasMessage("command 0 of group 3 is applied by group 3, which has had it");
    assertThatThrownBy(() -> counter.apply(2, CommandCounter.command(4, 0)))
        .hasMessage("command 0 of group 4 is applied by group 3, which has had it");
  }

  /// Snapshots limit the size of the logs in memory.
  @Test
  void a_long_run_takes_snapshots() {
    ScalingCluster cluster = new ScalingCluster(deployment(EngineName.RAFT, 3, 1));
    cluster.electPlannedLeaders();
    ClosedLoop clients = new ClosedLoop(cluster);
    clients.begin(500);
    cluster.advance(Duration.ofMillis(600));
    clients.end();
    assertThat(cluster.members(0))
        .allMatch(member -> member.replica().status().snapshotIndex() >= 10_000);
  }

  @ParameterizedTest
  @CsvSource({"3,3", "7,3", "12,3", "15,5", "4,1"})
  void groups_are_spread_evenly(int nodes, int replicas) {
    Deployment deployment =
        new Deployment(EngineName.RAFT, nodes, 4 * nodes, replicas, CostModel.DEFAULT, 1);
    Map<NodeId, Integer> hosted = new TreeMap<>();
    Map<NodeId, Integer> led = new TreeMap<>();
    for (int group = 0; group < deployment.groups(); group++) {
      List<NodeId> members = deployment.members(group);
      assertThat(members).hasSize(replicas).doesNotHaveDuplicates();
      members.forEach(member -> hosted.merge(member, 1, Integer::sum));
      led.merge(members.getFirst(), 1, Integer::sum);
    }
    assertThat(hosted.values()).hasSize(nodes).containsOnly(4 * replicas);
    assertThat(led.values()).hasSize(nodes).containsOnly(4);
  }

  // ---- idle groups

  @ParameterizedTest
  @EnumSource
  void idle_groups_send_no_messages(EngineName engine) {
    List<IdleCost> costs = new ArrayList<>();
    for (int groups : new int[] {0, 30, 300}) {
      costs.add(Scaling.measureIdle(deployment(engine, 3, groups)));
    }
    assertThat(costs.get(0).messagesPerSecond()).isZero();
    assertThat(costs.get(1).messagesPerSecond())
        .as("a sign of life on each of six ways, ten times a second")
        .isEqualTo(60);
    assertThat(costs.get(2).messagesPerSecond()).isEqualTo(60);
    assertThat(costs.get(2).busy()).isCloseTo(costs.get(1).busy(), within(0.0001));
  }
}
