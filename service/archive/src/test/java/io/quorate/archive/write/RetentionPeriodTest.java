package io.quorate.archive.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.archive.format.Extent;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.Stamp;
import io.quorate.client.Environment;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetentionPeriodTest {
  private static final Instant NOW = Instant.parse("2030-01-31T00:00:00Z");
  private static final Duration HOUR = Duration.ofHours(1);

  private final List<String> log = new ArrayList<>();
  private long nanos;
  private final Host host =
      new Host(
          (Environment)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {Environment.class},
                  (_, _, _) -> nanos),
          () -> NOW.plusNanos(nanos),
          Runnable::run,
          log::add);

  private static Point point(int daysOfHistory, Optional<Duration> retention) {
    return new Point(
        new Stamp(9, NOW),
        new Stamp(1, NOW.minus(Duration.ofDays(daysOfHistory))),
        new Point.Source(1, HOUR, 1, 1, 0, 0),
        Extent.NONE,
        Extent.NONE,
        Optional.empty(),
        List.of(),
        retention,
        Stamp.ZERO);
  }

  @Test
  void a_shortening_is_announced_with_what_it_removes_and_waits_ten_minutes() {
    Point newest = point(30, Optional.of(Duration.ofDays(90)));
    RetentionPeriod period =
        new RetentionPeriod(host, Optional.of(HOUR), Optional.of(newest), true);
    assertThat(log)
        .singleElement()
        .asString()
        .contains("from 90d to 1h", "from 2030-01-01T00:00:00Z to 2030-01-30T23:10:00Z");

    nanos = Duration.ofMinutes(10).toNanos() - 1;
    period.advance(newest, false);
    assertThat(period.present()).hasDays(90);
    nanos++;
    period.advance(newest, false);
    assertThat(period.present()).isEqualTo(HOUR);
    assertThat(log).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"3, 7", "30, 30"})
  void a_standby_keeps_the_history_of_an_archive_that_stores_no_period(int history, int kept) {
    Point newest = point(history, Optional.empty());
    RetentionPeriod period =
        new RetentionPeriod(host, Optional.of(HOUR), Optional.of(newest), false);
    period.advance(newest, true);
    assertThat(period.present()).hasDays(kept);
  }

  @Test
  void a_pass_that_keeps_failing_is_a_problem_until_one_succeeds() {
    PeriodicTask task = new PeriodicTask(host, "cannot delete");
    for (int run = 0; run < 3; run++) {
      assertThat(task.problem()).isEmpty();
      task.runIfDue(
          Duration.ZERO,
          () -> {
            throw new IOException("denied");
          });
    }
    assertThat(task.problem()).contains("cannot delete: denied");
    task.runIfDue(Duration.ZERO, () -> {});
    assertThat(task.problem()).isEmpty();
  }
}
