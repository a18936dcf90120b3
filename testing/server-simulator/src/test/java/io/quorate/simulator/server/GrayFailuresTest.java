package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.Swarm;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.workload.Workload;
import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.Effort;
import io.quorate.testsupport.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The workload `gray`. `docs/internals/tests.md` describes its rules, and the system properties
/// that choose single runs.
class GrayFailuresTest {
  static final int REFERENCE_MEMBERS = 5;
  static final int FEW_TENANTS = 5;
  private static final int MANY_TENANTS = 30;
  static final int PLAIN_MEMBERS = 3;
  private static final String NO_FAULT = "none";
  private static final long LOG_STEP_NANOS = 10_000_000;

  static Scenario scenario(
      Set<FaultKind> faults, int members, int tenants, EngineName engine, long seed) {
    return new Swarm(
            Optional.of(members),
            Optional.of(tenants),
            Optional.empty(),
            Optional.of(Workload.Kind.GRAY),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            engine,
            faults,
            Optional.empty())
        .scenario(seed);
  }

  static List<String> faults() {
    return Optional.ofNullable(System.getProperty("quorate.faults"))
        .map(words -> List.of(words.split(",", -1)))
        .orElseGet(() ->
            Effort.cases(
                1,
                Stream.concat(FaultKind.GRAY.stream().map(FaultKind::word), Stream.of(NO_FAULT))
                    .toList()));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void the_reference_deployment_serves_during_a_fault(String fault) {
    Seeds.of(1, 1, 5).forEach(seed -> run(fault, REFERENCE_MEMBERS, FEW_TENANTS, seed));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void a_plain_cluster_serves_during_a_fault(String fault) {
    Seeds.of(1, 1, 2).forEach(seed -> run(fault, PLAIN_MEMBERS, 1, seed));
  }

  /// With this seed, an entry misses a sync of the leader, but not those of its followers.
  @Test
  void a_leader_stays_if_its_disk_is_no_slower_than_the_others() {
    run("all-disks-slow", PLAIN_MEMBERS, 1, 597200327);
  }

  @CampaignTest
  @Test
  void many_tenants_are_served_during_a_fault() {
    List<String> faults = faults();
    Seeds.of(1, 1, 40)
        .forEach(seed ->
            run(
                faults.get(Math.floorMod(seed, faults.size())),
                REFERENCE_MEMBERS,
                MANY_TENANTS,
                seed));
  }

  /// With the same seed, the two sizes have different engines. So each fault meets both in CI.
  private static void run(String fault, int members, int tenants, long seed) {
    Set<FaultKind> kinds = fault.equals(NO_FAULT) ? Set.of() : Set.of(FaultKind.of(fault));
    EngineName engine =
        (seed / 2 + members / 2 + fault.length()) % 2 == 0
            ? EngineName.RAFT
            : EngineName.MULTI_PAXOS;
    GrayWorld cluster =
        new GrayWorld(scenario(kinds, members, tenants, engine, seed), false, List.of(), _ -> {});
    if (System.getProperty("quorate.log") != null) {
      narrate(cluster, "");
    }

    SimulationResult result = cluster.run();

    result
        .failure()
        .ifPresent(failure -> {
          throw new AssertionError(
              "%s on %s: %s: %s"
                  .formatted(fault, engine.word(), failure.kind(), failure.message()));
        });
    ServerTotals totals = new ServerTotals();
    totals.add(result);
    assertThat(totals.withoutResponses()).isEmpty();
  }

  /// Prints changes of leaders and replicas. Log lines get the virtual time as their thread's name.
  private static void narrate(GrayWorld cluster, String before) {
    String time = ServiceRules.seconds(cluster.world.time());
    String layout = cluster.layout();
    Thread.currentThread().setName(time);
    if (!layout.equals(before)) {
      System.out.printf("[%s] %s%n", time, layout);
    }
    cluster.world.after(LOG_STEP_NANOS, () -> narrate(cluster, layout));
  }
}
