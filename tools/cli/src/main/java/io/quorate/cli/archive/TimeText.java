package io.quorate.cli.archive;

import io.quorate.archive.read.Catalog;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads a time in the past as people type it.
///
/// @param zone of times that name none
public record TimeText(Instant now, ZoneId zone) {
  private static final String FORMS =
      "write 2026-12-30T10:04:00Z, \"2026-12-30 10:04\", 10:04, \"15m ago\" or latest";

  private static final Pattern AMOUNT =
      Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?|an?(?= )) *([a-z]+)[ ,]*(?:and )?");

  private static final Pattern CLOCK_TIME =
      Pattern.compile(
          "(?i)(?:(?<date>\\d{4}-\\d\\d?-\\d\\d?|today|yesterday)[t _]+)?"
              + "(?<hour>\\d\\d?):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?<fraction>[.,]\\d{1,9})?)?"
              + "(?: ?(?<half>[ap]m)\\b)? ?(?<zone>[a-z+-][\\w/:+-]*)?(?: [a-z]{3,5})?");

  /// The clocks of two machines may differ by so much without anybody noticing.
  private static final Duration FUTURE_MAX = Duration.ofSeconds(2);

  /// @return [Catalog#LATEST] for `latest` and `now`
  /// @throws IllegalArgumentException with a reason that can follow the text
  public Instant parse(String typed) {
    String text = typed.replaceAll("[\\s\\h]+", " ").replaceAll("^[ \"'“”]+|[ \"'“”]+$", "");
    String lower = text.toLowerCase(Locale.ROOT);
    if (lower.equals("latest") || lower.equals("now")) {
      return Catalog.LATEST;
    }
    Instant time;
    Matcher clock = CLOCK_TIME.matcher(text);
    try {
      if (lower.endsWith("ago") || lower.startsWith("-")) {
        time = now.minus(duration(lower.replaceAll("^-| ?ago$", "")));
      } else if (lower.matches("@\\d{1,11}")) {
        time = Instant.ofEpochSecond(Long.parseLong(lower.substring(1)));
      } else if (clock.matches()) {
        time = clockTime(clock);
      } else {
        throw new IllegalArgumentException(reasonOfRefusal(lower));
      }
    } catch (DateTimeException | ArithmeticException _) {
      throw new IllegalArgumentException("is not a valid time: " + FORMS);
    }
    if (time.isAfter(now.plus(FUTURE_MAX))) {
      throw new IllegalArgumentException(
          "is %s, which is in the future; check the date and the time zone (here: %s)"
              .formatted(time, zone));
    }
    return time;
  }

  private static String reasonOfRefusal(String text) {
    if (text.matches("\\d{4}-\\d\\d?-\\d\\d?|today|yesterday")) {
      return "is ambiguous, because it is a whole day: add the time of day";
    }
    if (text.matches("\\d\\d?[./-]\\d\\d?[./-]\\d{2,4}.*")) {
      return "is ambiguous, because countries differ in the order of day and month: write YEAR-MONTH-DAY";
    }
    if (text.matches("\\d+")) {
      return "is ambiguous: use --revision for a revision, or @SECONDS for a Unix time";
    }
    return text.matches("\\d+ ?[a-z]+") && !text.matches(".*[ap]m")
        ? "is a duration: write \"%s ago\"".formatted(text)
        : "is not a time: " + FORMS;
  }

  private static Duration duration(String text) {
    Matcher amount = AMOUNT.matcher(text);
    Duration sum = Duration.ZERO;
    do {
      if (!amount.lookingAt()) {
        throw new IllegalArgumentException("is not a time: " + FORMS);
      }
      double count = amount.group(1).startsWith("a") ? 1 : Double.parseDouble(amount.group(1));
      sum = sum.plusMillis(Math.round(count * unit(amount.group(2)).toMillis()));
    } while (amount.region(amount.end(), text.length()).regionStart() < text.length());
    return sum;
  }

  private static Duration unit(String word) {
    return switch (word) {
      case "s", "sec", "secs", "second", "seconds" -> Duration.ofSeconds(1);
      case "m", "min", "mins", "minute", "minutes" -> Duration.ofMinutes(1);
      case "h", "hr", "hrs", "hour", "hours" -> Duration.ofHours(1);
      case "d", "day", "days" -> Duration.ofDays(1);
      case "w", "week", "weeks" -> Duration.ofDays(7);
      default ->
          throw new IllegalArgumentException(
              "has the unit '%s': use s, m, h, d or w".formatted(word));
    };
  }

  private Instant clockTime(Matcher text) {
    ZoneId named = zoneOf(text);
    LocalDateTime local = dateOf(text.group("date"), named).atTime(timeOf(text));
    List<ZoneOffset> offsets = named.getRules().getValidOffsets(local);
    if (offsets.size() != 1) {
      throw new IllegalArgumentException(
          offsets.isEmpty()
              ? "does not exist in %s, where the clocks were put forward".formatted(named)
              : "is ambiguous in %s, where the clocks were put back: add %s or %s"
                  .formatted(named, offsets.getFirst(), offsets.getLast()));
    }
    return local.toInstant(offsets.getFirst());
  }

  private ZoneId zoneOf(Matcher text) {
    String name = text.group("zone");
    if (name == null) {
      return zone;
    }
    if (name.matches("(?i)z|(utc|gmt)?([+-].*)?")) {
      return ZoneId.of(name.toUpperCase(Locale.ROOT));
    }
    if (!name.contains("/")) {
      throw new IllegalArgumentException(
          "is ambiguous, because several time zones may be called %s: write UTC, an offset such as +01:00, or a name such as Europe/Berlin"
              .formatted(name));
    }
    return ZoneId.of(name);
  }

  private LocalDate dateOf(@Nullable String text, ZoneId named) {
    LocalDate today = LocalDate.ofInstant(now, named);
    if (text == null || text.equalsIgnoreCase("today")) {
      return today;
    }
    if (text.equalsIgnoreCase("yesterday")) {
      return today.minusDays(1);
    }
    String[] parts = text.split("-", -1);
    return LocalDate.of(
        Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
  }

  private static LocalTime timeOf(Matcher text) {
    int hour = Integer.parseInt(text.group("hour"));
    String half = text.group("half");
    if (half != null && hour <= 12) {
      hour = hour % 12 + (half.equalsIgnoreCase("pm") ? 12 : 0);
    }
    return LocalTime.parse(
        "%02d:%s:%s%s"
            .formatted(
                hour,
                text.group("minute"),
                Objects.requireNonNullElse(text.group("second"), "00"),
                Objects.requireNonNullElse(text.group("fraction"), "").replace(',', '.')));
  }
}
