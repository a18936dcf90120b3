package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.Swarm;
import io.quorate.simulator.fault.DiskFault;
import io.quorate.simulator.fault.ProcessFault;
import io.quorate.simulator.fault.ScheduledFault;
import io.quorate.simulator.workload.Workload;
import io.quorate.testsupport.Effort;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.SlowTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The workloads of whole servers under faults. `docs/internals/tests.md` describes them.
class ServersUnderFaultsTest {
  /// [GrayFailuresTest] has the remaining one.
  private static final List<Workload.Kind> WORKLOADS =
      Workload.Kind.ofServers().stream().filter(kind -> kind != Workload.Kind.GRAY).toList();

  private static final List<EngineName> ENGINES = List.of(EngineName.values());

  /// So many consecutive seeds run each workload on each engine.
  private static final int ROUND = WORKLOADS.size() * ENGINES.size();

  private static final int DIRECTED_RUNS_MAX = 400;

  static Scenario scenario(Workload.Kind workload, EngineName engine, long seed) {
    return Swarm.of(engine).withWorkload(workload).scenario(seed).withEngine(engine);
  }

  /// All disks fill at once, and get room again. Drawn faults rarely fill those of a majority.
  static Scenario zookeeperOnFullDisks(EngineName engine, long seed) {
    Scenario usual = scenario(Workload.Kind.ZOOKEEPER, engine, seed);
    long thirdMicros = usual.durationMillis() * 1000 / 3;
    return usual.withFaults(
        IntStream.rangeClosed(1, usual.nodes())
            .mapToObj(
                node -> new ScheduledFault(thirdMicros, thirdMicros, new DiskFault.Full(node)))
            .toList());
  }

  @SlowTest
  @Test
  void zookeepers_sessions_keep_their_rules_when_writes_are_refused_for_full_disks() {
    SimulationResult run = run(zookeeperOnFullDisks(EngineName.RAFT, 1));

    assertThat(run.outcomes()).containsKey("refused writes of nodes");
  }

  @Test
  void transactions_are_strictly_serializable_and_servers_recover() {
    ServerTotals totals = new ServerTotals();

    totals.add(run(scenario(Workload.Kind.TRANSACTIONS, EngineName.RAFT, Effort.firstSeed(1))));

    assertThat(totals.withoutResponses()).isEmpty();
  }

  @SlowTest
  @Test
  void each_workload_gets_responses_and_keeps_its_rules_on_each_engine() {
    ServerTotals totals = new ServerTotals();

    Seeds.of(ROUND, ROUND, 50).forEach(seed -> totals.add(run(inTurn(seed))));

    if (Seeds.areFresh()) {
      totals.neverReached().forEach(missing -> aimAt(missing, totals));
    } else {
      repeatThoseWithoutResponses(totals);
    }
    assertThat(Seeds.areFresh() ? totals.neverReached() : totals.withoutResponses()).isEmpty();
  }

  /// With this seed, a command writes its pages before its events are sent to watchers of znodes.
  /// Fresh seeds reach that too rarely for a planted defect.
  @SlowTest
  @Test
  void the_events_of_a_long_command_are_not_read_on_the_thread_of_the_node() {
    assertThat(run(scenario(Workload.Kind.ZOOKEEPER, EngineName.RAFT, 14)).requests()).isPositive();
  }

  /// With this seed, a node of Multi-Paxos replaces a damaged snapshot by an older one.
  @SlowTest
  @Test
  void an_older_snapshot_with_the_log_after_it_is_no_loss() {
    assertThat(run(inTurn(796041385).withYoungCluster()).requests()).isPositive();
  }

  /// With this seed, a crashed member leaves a key in the queue of a lock, and its client ends.
  @SlowTest
  @Test
  void a_client_that_ends_blocks_no_lock() {
    assertThat(run(scenario(Workload.Kind.LOCKS, EngineName.RAFT, 403543094)).outcomes())
        .containsKey("locks: OK");
  }

  private static Scenario inTurn(long seed) {
    int turn = Math.floorMod(seed, ROUND);
    return scenario(WORKLOADS.get(turn / ENGINES.size()), ENGINES.get(turn % ENGINES.size()), seed);
  }

  /// The faults of some seeds leave a cluster almost no time with a quorum. So a workload without
  /// responses gets a second seed.
  private static void repeatThoseWithoutResponses(ServerTotals totals) {
    for (long seed = ROUND + 1L; seed <= 2L * ROUND; seed++) {
      Scenario scenario = inTurn(seed);
      if (totals.withoutResponses().stream().anyMatch(name -> ServerTotals.suits(scenario, name))) {
        totals.add(run(scenario));
      }
    }
  }

  /// Runs fresh seeds until one reaches what is missing, and skips those that cannot.
  private static void aimAt(String missing, ServerTotals totals) {
    int runs = 0;
    for (long seed = Seeds.fresh();
        runs < DIRECTED_RUNS_MAX && totals.neverReached().contains(missing);
        seed++) {
      Scenario scenario = inTurn(seed);
      if (ServerTotals.suits(scenario, missing)) {
        totals.add(run(scenario));
        runs++;
      }
    }
  }

  @Test
  void a_run_without_responses_breaks_no_rule_but_does_not_count() {
    Scenario usual = scenario(Workload.Kind.TRANSFERS, EngineName.RAFT, 1);
    ScheduledFault blackout =
        new ScheduledFault(0, usual.durationMillis() * 2000, new ProcessFault.Blackout());
    ServerTotals totals = new ServerTotals();

    totals.add(run(usual.withFaults(List.of(blackout))));

    assertThat(totals.withoutResponses())
        .containsExactly("TRANSFERS on RAFT: transfers: answers", "transfers: answers");
    assertThat(totals.neverReached()).contains("queues: answers", "wiped", "leader-deposed");
  }

  /// The threads of clients are real ones, and the campaign runs several seeds at the same time.
  @SlowTest
  @ParameterizedTest
  @EnumSource(names = {"WATCHES", "VERIFY", "ZOOKEEPER", "PLACEMENT", "GRAY"})
  void a_run_is_deterministic_beside_another_one(Workload.Kind workload) {
    Scenario scenario = scenario(workload, EngineName.RAFT, Effort.firstSeed(1));

    CompletableFuture<SimulationResult> other = CompletableFuture.supplyAsync(() -> run(scenario));
    SimulationResult first = run(scenario);
    SimulationResult second = other.join();

    assertThat(first.requests()).isPositive();
    assertThat(second.outcomes()).isEqualTo(first.outcomes());
    assertThat(second.events()).isEqualTo(first.events());
    assertThat(second.hash()).isEqualTo(first.hash());
  }

  static SimulationResult run(Scenario scenario) {
    SimulationResult run = Simulation.run(scenario);
    assertThat(run.failure())
        .as(
            "seed %d, %s on %s: %s",
            scenario.seed(), scenario.workload(), scenario.settings().engine(), run.outcomes())
        .isEmpty();
    return run;
  }
}
