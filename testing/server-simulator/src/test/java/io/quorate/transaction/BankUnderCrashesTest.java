package io.quorate.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.SlowTest;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs a [CrashingBank] for each seed.
class BankUnderCrashesTest {
  @SlowTest
  @ParameterizedTest
  @EnumSource
  void transfers_keep_the_total_and_are_strict_serializable(EngineName engine) {
    LongAdder committed = new LongAdder();

    long runs =
        Seeds.of(1, 1, 8)
            .forEach(seed -> {
              try (CrashingBank bank = new CrashingBank(seed, engine)) {
                committed.add(bank.run());
              }
            });

    assertThat(committed.sum()).as("committed transactions").isGreaterThan(50 * runs);
  }
}
