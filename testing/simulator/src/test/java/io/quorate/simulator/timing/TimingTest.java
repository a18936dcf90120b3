package io.quorate.simulator.timing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.timing.FaultLoad.Failure;
import io.quorate.testsupport.SlowTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TimingTest {
  private static FaultLoad load(EngineName engine, Failure failure) {
    return new FaultLoad(
        engine,
        3,
        Duration.ofMillis(10),
        failure,
        Duration.ofSeconds(5),
        Duration.ofSeconds(3),
        Duration.ofSeconds(40),
        1);
  }

  @ParameterizedTest
  @EnumSource
  void a_timeout_near_the_broadcast_time_prevents_stable_leaders(EngineName engine) {
    FaultLoad load = load(engine, Failure.SILENCE);
    Availability short_ = ElectionTimeoutExperiment.measure(load, 5);
    assertThat(short_.led()).isLessThan(0.5);
    assertThat(short_.served()).isLessThan(0.5);
  }

  @SlowTest
  @ParameterizedTest
  @EnumSource
  void a_timeout_near_the_time_between_failures_lowers_availability(EngineName engine) {
    FaultLoad load = load(engine, Failure.SILENCE);
    Availability right = ElectionTimeoutExperiment.measure(load, 200);
    Availability long_ = ElectionTimeoutExperiment.measure(load, 2000);
    assertThat(right.led()).isGreaterThan(0.9);
    assertThat(right.served()).isGreaterThan(0.9);
    assertThat(long_.led()).isLessThan(right.led() - 0.05);
    assertThat(long_.served()).isLessThan(right.served() - 0.05);
  }

  /// The others notice the closed connection before the timeout.
  @Test
  void a_crash_closes_connections_so_a_long_timeout_costs_less() {
    assertThat(ElectionTimeoutExperiment.measure(load(EngineName.RAFT, Failure.CRASH), 2000).led())
        .isGreaterThan(
            ElectionTimeoutExperiment.measure(load(EngineName.RAFT, Failure.SILENCE), 2000).led()
                + 0.03);
  }

  @Test
  void the_same_load_gives_the_same_result() {
    FaultLoad load = load(EngineName.RAFT, Failure.CRASH);
    assertThat(ElectionTimeoutExperiment.measure(load, 50))
        .isEqualTo(ElectionTimeoutExperiment.measure(load, 50));
  }
}
