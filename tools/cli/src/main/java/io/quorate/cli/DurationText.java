package io.quorate.cli;

import io.quorate.server.flags.GoDuration;
import java.time.Duration;

/// Durations in options and reports.
public final class DurationText {
  private DurationText() {}

  /// @throws IllegalArgumentException if an option is not valid
  public static Duration parse(String text) {
    return GoDuration.parse(text)
        .filter(duration -> !duration.isNegative())
        .orElseThrow(() -> new IllegalArgumentException("not " + GoDuration.FORM));
  }

  /// A duration for people.
  public static String of(Duration duration) {
    long seconds = duration.toSeconds();
    if (seconds < 100) {
      return "%.1f s".formatted(duration.toMillis() / 1000.0);
    }
    return seconds < 6000
        ? "%d min %d s".formatted(seconds / 60, seconds % 60)
        : "%d h %d min".formatted(seconds / 3600, seconds / 60 % 60);
  }
}
