package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.workload.Workload;
import io.quorate.testsupport.Effort;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Keyspaces, transactions, sessions and changes of members under faults.
class ServersUnderFaultsTest {
  private static final long FIRST = Effort.firstSeed(1);
  private static final long SEEDS = Effort.seeds(1, 2, 40);

  static LongStream seeds() {
    return LongStream.range(FIRST, FIRST + SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void transactions_are_strictly_serializable_and_servers_recover(long seed) {
    run(Workload.Kind.TRANSACTIONS, seed);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void watchers_see_all_changes_and_no_lease_ends_early(long seed) {
    run(Workload.Kind.WATCHES, seed);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_lock_has_one_holder_until_it_is_released(long seed) {
    run(Workload.Kind.LOCKS, seed);
  }

  static LongStream fewerSeeds() {
    return seeds().limit((SEEDS + 1) / 2);
  }

  @ParameterizedTest
  @MethodSource("fewerSeeds")
  void no_transaction_fails_on_values_of_different_moments(long seed) {
    run(Workload.Kind.TRANSFERS, seed);
  }

  @ParameterizedTest
  @MethodSource("fewerSeeds")
  void values_that_are_damaged_on_some_members_are_not_lost(long seed) {
    run(Workload.Kind.FILES, seed);
  }

  @ParameterizedTest
  @MethodSource("fewerSeeds")
  void watches_end_with_their_keyspace(long seed) {
    run(Workload.Kind.KEYSPACES, seed);
  }

  @ParameterizedTest
  @MethodSource("fewerSeeds")
  void old_clients_of_a_wiped_cluster_get_no_wrong_answers(long seed) {
    run(Workload.Kind.WIPED, seed);
  }

  @ParameterizedTest
  @MethodSource("fewerSeeds")
  void old_clients_of_a_restored_cluster_get_no_wrong_answers(long seed) {
    run(Workload.Kind.RESTORED, seed);
  }

  @ParameterizedTest
  @MethodSource("fewerSeeds")
  void requests_end_in_time_though_everything_is_slow(long seed) {
    run(Workload.Kind.DELAYS, seed);
  }

  @ParameterizedTest
  @MethodSource("fewerSeeds")
  void sessions_nodes_and_watches_of_ZooKeepers_clients_keep_their_promises(long seed) {
    run(Workload.Kind.ZOOKEEPER, seed);
  }

  @ParameterizedTest
  @MethodSource("fewerSeeds")
  void reads_satisfy_their_consistency_level(long seed) {
    run(Workload.Kind.LEVELS, seed);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void the_workloads_of_real_servers_keep_their_promises(long seed) {
    run(Workload.Kind.VERIFY, seed);
  }

  /// The threads of clients are real ones.
  @ParameterizedTest
  @EnumSource(names = {"WATCHES", "VERIFY"})
  void a_run_with_the_Java_client_is_deterministic(Workload.Kind workload) {
    SimulationResult first = ServerDefectRun.run(workload, FIRST);
    SimulationResult second = ServerDefectRun.run(workload, FIRST);

    assertThat(first.requests()).isPositive();
    assertThat(second.outcomes()).isEqualTo(first.outcomes());
    assertThat(second.events()).isEqualTo(first.events());
  }

  private static void run(Workload.Kind workload, long seed) {
    SimulationResult run = ServerDefectRun.run(workload, seed);
    assertThat(run.failure()).as("%s, seed %d: %s", workload, seed, run.outcomes()).isEmpty();
  }
}
