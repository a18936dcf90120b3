package io.quorate.bench.load;

import io.quorate.cli.StatusLine;
import io.quorate.client.LoadProgress;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;

/// Prints the progress of a load: elsewhere than on a terminal at the end of each step and every
/// few seconds.
public final class ProgressDisplay implements Consumer<LoadProgress> {
  private static final int BAR = 30;
  private static final Duration BETWEEN_LINES = Duration.ofSeconds(10);

  private final StatusLine line;
  private Duration lastLine = Duration.ZERO;

  /// @param out for standard error
  public ProgressDisplay(PrintWriter out) {
    this(new StatusLine(out));
  }

  ProgressDisplay(StatusLine line) {
    this.line = line;
  }

  @Override
  public void accept(LoadProgress progress) {
    boolean end = progress.ended();
    if (line.isTerminal()) {
      line.show(text(progress, bar(progress.part())));
    } else if (end || progress.elapsed().minus(lastLine).compareTo(BETWEEN_LINES) >= 0) {
      line.show(text(progress, "").stripTrailing());
      lastLine = progress.elapsed();
    }
    if (end) {
      line.end();
      lastLine = Duration.ZERO;
    }
  }

  private static String text(LoadProgress progress, String bar) {
    String step = progress.step().name().toLowerCase(Locale.ROOT).replace('_', '-');
    String errors = progress.errors() == 0 ? "" : "%,d failed".formatted(progress.errors());
    return "%-8s %s%3.0f %%  %,10d done  %,8.0f/s  %-16s"
        .formatted(
            step,
            bar,
            progress.part() * 100,
            progress.done(),
            progress.requestsPerSecond(),
            errors);
  }

  private static String bar(double part) {
    int full = (int) Math.round(part * BAR);
    return "[" + "=".repeat(full) + " ".repeat(BAR - full) + "] ";
  }
}
