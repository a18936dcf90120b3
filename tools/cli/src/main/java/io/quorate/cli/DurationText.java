package io.quorate.cli;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Durations in options and reports.
public final class DurationText {
  private static final Pattern OPTION = Pattern.compile("(\\d{1,9})(us|ms|s|m|h)");

  private DurationText() {}

  /// @throws IllegalArgumentException if an option is not valid
  public static Duration parse(String text) {
    Matcher duration = OPTION.matcher(text);
    if (!duration.matches()) {
      throw new IllegalArgumentException("not a duration such as 500ms, 30s, 10m or 8h");
    }
    long amount = Long.parseLong(duration.group(1));
    return switch (duration.group(2)) {
      case "us" -> Duration.of(amount, ChronoUnit.MICROS);
      case "ms" -> Duration.ofMillis(amount);
      case "s" -> Duration.ofSeconds(amount);
      case "m" -> Duration.ofMinutes(amount);
      default -> Duration.ofHours(amount);
    };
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
