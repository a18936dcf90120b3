package io.quorate.simulator.server;

import io.quorate.protocol.EngineName;
import io.quorate.testsupport.Seeds;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RestoresUnderFaultsTest {
  @ParameterizedTest
  @EnumSource
  void the_default_keyspace_is_replaced_as_a_whole(EngineName engine) {
    var _ = Seeds.of(1, 4, 20).forEach(seed -> RandomRestores.simulate(seed, engine));
  }
}
