package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.fault.ClockFault;
import io.quorate.simulator.fault.DiskFault;
import io.quorate.simulator.fault.Fault;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.fault.ScheduledFault;
import io.quorate.simulator.probe.Probe;
import io.quorate.simulator.workload.Workload;
import io.quorate.simulator.world.Settings;
import io.quorate.testsupport.Effort;
import io.quorate.testsupport.SlowTest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class FaultsTest {
  /// Each kind of fault alone, repeatedly.
  @SlowTest
  @ParameterizedTest
  @EnumSource(FaultKind.class)
  void a_cluster_survives_each_kind_of_fault(FaultKind kind) {
    for (EngineName engine : EngineName.values()) {
      Swarm swarm =
          new Swarm(
              Optional.of(3),
              Optional.of(8),
              Optional.of(200),
              Optional.empty(),
              Optional.of(5_000L),
              Optional.empty(),
              Optional.of(500),
              engine,
              EnumSet.of(kind),
              Optional.of(0));
      for (long seed = 1; seed <= Effort.amount(1, 3, 3) * Effort.timeFactor(); seed++) {
        SimulationResult run = Simulation.run(swarm.scenario(seed));
        assertThat(run.failure()).as("%s, seed %d", engine.word(), seed).isEmpty();
        assertThat(run.scenario().faults()).isNotEmpty();
      }
    }
  }

  @ParameterizedTest
  @MethodSource("io.quorate.simulator.workload.Workload$Kind#ofGroups")
  void without_faults_all_requests_succeed(Workload.Kind workload) {
    SimulationResult run = Simulation.run(scenario(workload));
    assertThat(run.failure()).isEmpty();
    Set<String> expected =
        workload == Workload.Kind.TREE || workload.pausesCommands()
            ? Set.of("change: done", "compaction: done")
            : Set.of(
                "read: done",
                "aged read: done",
                "write: done",
                "open: done",
                "retried write: done",
                "compaction: done");
    assertThat(run.outcomes().keySet()).containsAll(expected);
    assertThat(run.outcomes().keySet()).allMatch(outcome -> outcome.endsWith(": done"));
    assertThat(run.requests()).isGreaterThan(1000);
  }

  @Test
  void a_node_that_lost_its_disk_is_rejected_and_the_others_continue() {
    SimulationResult run = run(3, at(2000, new DiskFault.Wipe(1)));
    assertThat(run.failure()).isEmpty();
    assertThat(run.quorumLoss()).isEmpty();
    assertThat(run.reached()).containsKey(Probe.WIPED_NODE_REFUSED);
  }

  /// One altered byte may be harmless, if it belongs to data that was not acknowledged. Several
  /// bytes are altered, so one of them matters.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void damaged_disks_are_rebuilt_from_peers(EngineName engine) {
    SimulationResult run = Simulation.run(damaged(engine, List.of(1)));
    assertThat(run.failure()).isEmpty();
    assertThat(run.quorumLoss()).isEmpty();
    assertThat(run.reached()).containsKey(Probe.DISK_REBUILT);
  }

  @Test
  void without_a_majority_of_disks_the_result_says_why_nothing_continues() {
    SimulationResult run = Simulation.run(damaged(EngineName.RAFT, List.of(1, 3)));
    assertThat(run.failure()).isEmpty();
    assertThat(run.quorumLoss())
        .contains(
            "no quorum: 1 of 3 nodes are left"
                + " (node 1: its disk is damaged, node 3: its disk is damaged)");
  }

  /// Alters bytes on the disk of each node before any of them restarts. A node needs no rebuild if
  /// only one copy of a snapshot is hit, so there are enough bytes to hit its log, too.
  private static Scenario damaged(EngineName engine, List<Integer> nodes) {
    List<ScheduledFault> faults = new ArrayList<>();
    for (int i = 0; i < 20 * nodes.size(); i++) {
      int node = nodes.get(i % nodes.size());
      faults.add(new ScheduledFault(2_000_000 + i, 500_000, new DiskFault.Damage(node, false)));
    }
    return new Scenario(
        1,
        3,
        8,
        300,
        Workload.Kind.KEYS,
        5000,
        Settings.ORDINARY.withEngine(engine),
        faults,
        List.of());
  }

  @Test
  void a_wall_clock_that_jumps_changes_nothing() {
    ScheduledFault jump = at(1000, new ClockFault.Jump(1, 3_600_000));
    ScheduledFault back = at(2000, new ClockFault.Jump(1, -7_200_000));
    assertThat(outcomesOf(run(3, jump, back))).isEqualTo(outcomesOf(run(3)));
  }

  private static List<Object> outcomesOf(SimulationResult run) {
    return List.of(run.requests(), run.outcomes(), run.simulated());
  }

  private static ScheduledFault at(int millis, Fault fault) {
    return new ScheduledFault(millis * 1000L, 100_000, fault);
  }

  private static SimulationResult run(int nodes, ScheduledFault... faults) {
    return Simulation.run(
        scenario(Workload.Kind.KEYS).withFaults(List.of(faults)).withNodes(nodes));
  }

  private static Scenario scenario(Workload.Kind workload) {
    return new Scenario(1, 3, 8, 300, workload, 5000, Settings.ORDINARY, List.of(), List.of());
  }
}
