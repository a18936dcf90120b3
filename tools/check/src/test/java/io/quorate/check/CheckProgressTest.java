package io.quorate.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.StatusLine;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CheckProgressTest {
  private final CountDownLatch shown = new CountDownLatch(1);
  private final StringWriter out =
      new StringWriter() {
        @Override
        public void flush() {
          shown.countDown();
        }
      };

  @Test
  void a_long_check_shows_its_time_on_a_terminal_and_removes_it_at_the_end() throws Exception {
    try (CheckProgress _ =
        new CheckProgress(new StatusLine(new PrintWriter(out), true), Duration.ofMillis(1))) {
      assertThat(shown.await(10, TimeUnit.SECONDS)).isTrue();
    }
    assertThat(out.toString()).startsWith("checking, 1 s").endsWith(" \r");
  }

  @Test
  void elsewhere_nothing_is_shown() {
    new CheckProgress(new StatusLine(new PrintWriter(out), false), Duration.ZERO).close();
    assertThat(out.toString()).isEmpty();
  }
}
