package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.defect.DefectScenarios;
import io.quorate.simulator.fault.DiskFault;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.fault.MemberFault;
import io.quorate.simulator.fault.ScheduledFault;
import io.quorate.simulator.probe.Probe;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.defect.DefectSettings;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Groups move among five nodes, which release their replicas and get new ones.
class MovesUnderFaultsTest {
  private static final Seeds SEEDS = Seeds.of(3, 6, 15);
  private static final List<FaultKind> CRASHES =
      List.of(
          FaultKind.KILL_AFTER_WORK,
          FaultKind.POWER_LOSS,
          FaultKind.DAMAGE,
          FaultKind.FULL_DISK,
          FaultKind.LONG_COMMANDS);
  private static final List<FaultKind> DELAYS =
      List.of(
          FaultKind.PARTITION,
          FaultKind.ISOLATE_LEADER,
          FaultKind.SLOW_LINK,
          FaultKind.LOSSY_NETWORK,
          FaultKind.PAUSE);

  @ParameterizedTest
  @EnumSource
  void invariants_hold_while_groups_move(EngineName engine) {
    AtomicLong releases = new AtomicLong();
    SEEDS.forEachUntil(
        () -> releases.get() > 0,
        seed -> {
          SimulationResult run = Simulation.run(scenario(engine, seed));
          assertThat(run.failure()).isEmpty();
          releases.addAndGet(run.reached().getOrDefault(Probe.REPLICA_RELEASED, 0L));
        });
    assertThat(releases).hasPositiveValue();
  }

  /// A move that waits for a new member lets the group become quiescent without that member.
  @ParameterizedTest
  @EnumSource
  void a_member_that_was_cut_off_wakes_the_quiescent_group(EngineName engine) {
    DefectSettings settings =
        DefectSettings.of(
            "nodes 5, moving 1, quiesces 1, clients 1, rate 1, millis 1000, lasts 3000");
    DefectScenarios scenarios =
        new DefectScenarios(List.of(FaultKind.CUT_ONE_WAY), settings, engine);
    Seeds.of(10, 30, 5)
        .forEach(seed -> assertThat(Simulation.run(scenarios.of(seed)).failure()).isEmpty());
  }

  /// The other nodes have released their replicas, so none of them knows the voters.
  @ParameterizedTest
  @EnumSource
  void the_only_voter_after_a_move_is_not_wiped(EngineName engine) {
    List<ScheduledFault> faults =
        List.of(
            new ScheduledFault(100_000, 0, new MemberFault.Move(List.of(5))),
            new ScheduledFault(9_000_000, 100_000, new DiskFault.Wipe(5)));
    SimulationResult run = Simulation.run(scenario(engine, 1).withFaults(faults));
    assertThat(run.failure()).isEmpty();
    assertThat(run.quorumLoss()).isEmpty();
    assertThat(run.reached()).containsKey(Probe.REPLICA_RELEASED);
  }

  /// A move from node 2 to the nodes 1, 4 and 5 has made 1 and 5 the voters, and has not ended. All
  /// other nodes have released their replicas when the disks of these two are to be damaged.
  @Test
  void the_voters_during_a_move_keep_their_quorum() {
    SimulationResult run = Simulation.run(scenario(EngineName.MULTI_PAXOS, 666529745));
    assertThat(run.failure()).isEmpty();
    assertThat(run.quorumLoss()).isEmpty();
    assertThat(run.reached()).containsKey(Probe.REPLICA_RELEASED);
  }

  /// Node 3 returns as a learner, and is cut off while the leader becomes quiescent. Its election
  /// timer has stopped when it installs a snapshot in which it was a voter.
  @Test
  void a_returned_replica_with_outdated_voters_wakes_the_quiescent_group() {
    SimulationResult run = Simulation.run(scenario(EngineName.MULTI_PAXOS, 810259213));
    assertThat(run.failure()).isEmpty();
    assertThat(run.reached()).containsKey(Probe.REPLICA_RELEASED);
  }

  static Scenario scenario(EngineName engine, long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    List<FaultKind> kinds =
        List.of(CRASHES, DELAYS, List.copyOf(FaultKind.defaults())).get(Math.floorMod(seed, 3));
    String settings =
        "nodes 5, moving 1, clients 1, rate 20, every 400, quiesces %d, lease %d, snapshot %d"
            .formatted(
                random.nextInt(2),
                random.nextInt(2) * FaultKind.DRIFT_PER_MILLE_MAX,
                1000 << random.nextInt(7));
    return new DefectScenarios(kinds, DefectSettings.of(settings), engine).of(seed);
  }
}
