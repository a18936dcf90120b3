package io.quorate.simulator.world;

import io.quorate.protocol.EngineName;
import io.quorate.testsupport.Seeds;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LateSnapshotTest {
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_voter_that_installs_its_first_snapshot_without_a_leader_catches_up(EngineName engine) {
    Seeds.of(1, 5, 3).forEach(seed -> LateSnapshot.run(seed, engine));
  }
}
