package io.quorate.cli.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.archive.read.Catalog;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeTextTest {
  private final TimeText times =
      new TimeText(Instant.parse("2026-12-30T12:00:00Z"), ZoneId.of("Europe/Berlin"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2026-12-30T10:04:00Z               | 2026-12-30T10:04:00Z
          2026-12-30t10:04:05.123z           | 2026-12-30T10:04:05.123Z
          2026-12-30T10:04:00+02:00          | 2026-12-30T08:04:00Z
          2026-12-30 10:04:00 -0100          | 2026-12-30T11:04:00Z
          2026-12-30 10:04:00 +0000 UTC      | 2026-12-30T10:04:00Z
          2026-12-30  10:04 UTC              | 2026-12-30T10:04:00Z
          2026-12-30 10:04                   | 2026-12-30T09:04:00Z
          2026-7-1 9:04                      | 2026-07-01T07:04:00Z
          2026-12-30 10:04 Asia/Shanghai     | 2026-12-30T02:04:00Z
          “10:04”                            | 2026-12-30T09:04:00Z
          12:30 am                           | 2026-12-29T23:30:00Z
          yesterday 3:15PM                   | 2026-12-29T14:15:00Z
          15m ago                            | 2026-12-30T11:45:00Z
          -1h30m                             | 2026-12-30T10:30:00Z
          1.5 hours ago                      | 2026-12-30T10:30:00Z
          a day and 2 minutes ago            | 2026-12-29T11:58:00Z
          @1798632000                        | 2026-12-30T12:00:00Z
          """)
  void a_time_is_read_as_people_type_it(String text, String expected) {
    assertThat(times.parse(text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2026-10-25 02:30       | add +02:00 or +01:00
          2026-03-29 02:30       | put forward
          2026-12-30 10:04 CST   | several time zones
          03/04/2026 10:04       | order of day and month
          2026-12-30             | whole day
          4711                   | --revision
          15m                    | "15m ago"
          2 months ago           | unit 'months'
          14:00                  | in the future
          2026-02-30 10:04       | not a valid time
          25:00                  | not a valid time
          ago                    | not a time
          """)
  void a_refusal_names_the_cause(String text, String cause) {
    assertThatThrownBy(() -> times.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(cause);
  }

  @Test
  void the_newest_point_has_two_names() {
    assertThat(List.of(times.parse("latest"), times.parse(" Now"))).containsOnly(Catalog.LATEST);
  }
}
