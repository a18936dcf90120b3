package io.quorate.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.StatusLine;
import io.quorate.client.Amount;
import io.quorate.client.LoadProgress;
import io.quorate.client.LoadProgress.Step;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProgressDisplayTest {
  private static final Amount THOUSAND = new Amount.Requests(1000);

  private final StringWriter text = new StringWriter();
  private final PrintWriter out = new PrintWriter(text, true);

  @Test
  void a_terminal_shows_one_line_for_each_step() {
    show(new ProgressDisplay(new StatusLine(out, true)));

    assertThat(shown()).contains("\rwarm-up  [===============               ]  50 %");
    assertThat(shown().chars().filter(c -> c == '\n')).hasSize(2);
  }

  @Test
  void other_output_has_few_lines_without_control_characters() {
    show(new ProgressDisplay(new StatusLine(out, false)));

    assertThat(shown()).doesNotContain("\r");
    assertThat(shown().lines().toList())
        .hasSize(2 * 3)
        .allSatisfy(line -> assertThat(line).matches("(warm-up|measure) +\\d+ % .*/s"));
  }

  @Test
  void the_number_of_failures_is_shown() {
    new ProgressDisplay(new StatusLine(out, false))
        .accept(new LoadProgress(Step.MEASURE, THOUSAND, Duration.ofSeconds(1), 1000, 12, true));

    assertThat(shown()).contains("100 %", "1,000 done", "12 failed");
  }

  /// Two steps of 24 seconds each.
  private static void show(ProgressDisplay display) {
    for (Step step : new Step[] {Step.WARM_UP, Step.MEASURE}) {
      for (int second = 0; second <= 24; second++) {
        display.accept(
            new LoadProgress(
                step, THOUSAND, Duration.ofSeconds(second), second * 1000L / 24, 0, second == 24));
      }
    }
  }

  private String shown() {
    return text.toString();
  }
}
