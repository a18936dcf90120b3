package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.SlowTest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ArchivesUnderFaultsTest {
  @SlowTest
  @ParameterizedTest
  @EnumSource
  void restores_match_the_history(EngineName engine) {
    var _ =
        Seeds.of(1, 1, 15)
            .forEach(seed -> assertThat(RandomArchives.simulate(seed, engine)).isGreaterThan(100));
  }
}
