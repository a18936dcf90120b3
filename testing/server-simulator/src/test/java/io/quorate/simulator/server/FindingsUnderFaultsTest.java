package io.quorate.simulator.server;

import io.quorate.protocol.EngineName;
import io.quorate.testsupport.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FindingsUnderFaultsTest {
  @ParameterizedTest
  @EnumSource
  void findings_are_true_and_a_zone_may_fail(EngineName engine) {
    // Six seeds in a row have each size from 4 to 9.
    var _ =
        Seeds.of(1, 6, 20)
            .forEach(seed -> RandomOutages.simulate(seed, 4 + Math.floorMod(seed - 1, 6), engine));
  }

  @Test
  void a_leader_that_loses_its_majority_is_not_impaired() {
    var _ = Seeds.of(1, 24, 5).forEach(RandomOutages::simulateLeaderInMinority);
  }
}
