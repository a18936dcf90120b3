package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.Swarm;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.workload.Workload;
import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.SlowTest;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The workload `placement` in the campaign. In CI, [ServersUnderFaultsTest] runs small clusters.
class PlacementUnderFaultsTest {
  /// For planted defects. Most moves occur when the first member joins.
  static Scenario shortScenario(EngineName engine, long seed) {
    return scenario(engine, seed, 5, 3000);
  }

  private static Scenario scenario(EngineName engine, long seed, int machines, long millis) {
    return new Swarm(
            Optional.of(machines),
            Optional.empty(),
            Optional.empty(),
            Optional.of(Workload.Kind.PLACEMENT),
            Optional.of(millis),
            Optional.empty(),
            Optional.of(1000),
            engine,
            FaultKind.defaults(),
            Optional.empty())
        .scenario(seed)
        .withEngine(engine);
  }

  /// With this seed, a keyspace returns from all members to three while it has only two voters.
  @SlowTest
  @Test
  void a_resize_names_as_many_members_as_are_wanted() {
    Swarm swarm = Swarm.of(EngineName.RAFT).withWorkload(Workload.Kind.PLACEMENT);

    assertThat(ServersUnderFaultsTest.run(swarm.scenario(935436791).withYoungCluster()).requests())
        .isPositive();
  }

  @CampaignTest
  @Test
  void small_clusters_keep_the_invariants_of_placement() {
    Swarm swarm = Swarm.of(EngineName.RAFT).withWorkload(Workload.Kind.PLACEMENT);

    Seeds.of(1, 1, 20).forEach(seed -> ServersUnderFaultsTest.run(swarm.scenario(seed)));
  }

  @CampaignTest
  @ParameterizedTest
  @EnumSource
  void nine_members_serve_thirty_keyspaces_while_members_join_leave_and_die(EngineName engine) {
    ServerTotals totals = new ServerTotals();

    Seeds.of(1, 1, 10)
        .forEach(seed -> totals.add(ServersUnderFaultsTest.run(scenario(engine, seed, 9, 10_000))));

    assertThat(totals.withoutResponses()).noneMatch(missing -> missing.startsWith("PLACEMENT"));
  }
}
