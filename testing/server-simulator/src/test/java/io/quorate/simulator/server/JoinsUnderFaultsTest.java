package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.testsupport.Seeds;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class JoinsUnderFaultsTest {
  @ParameterizedTest
  @EnumSource
  void servers_found_one_cluster_whatever_disks_they_lose(EngineName engine) {
    var _ = Seeds.of(5, 50, 10).forEach(seed -> RandomJoins.simulateFounding(seed, engine));
  }

  @ParameterizedTest
  @EnumSource
  void servers_replace_themselves_and_lose_no_write(EngineName engine) {
    LongAdder writes = new LongAdder();
    var _ = Seeds.of(1, 6, 20).forEach(seed -> writes.add(RandomJoins.simulate(seed, engine)));
    assertThat(writes.sum()).isPositive();
  }
}
