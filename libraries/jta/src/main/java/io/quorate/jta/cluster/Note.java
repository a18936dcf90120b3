package io.quorate.jta.cluster;

import io.quorate.bytes.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.jta.commit.TransactionId;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Says that some transactions of one owner were committed. It replaces their decisions.
///
/// The text has the version of the format, the time, the application, and series of numbers: `1
/// 2026-01-01T10:00:00Z shop 5-17,19-19`.
///
/// @param series the last number of each series, by its first one
record Note(Instant at, String application, NavigableMap<Long, Long> series) {
  static final int VERSION = 1;

  private static final SecureRandom RANDOM = new SecureRandom();

  static Note of(List<TransactionId> transactions, Instant at, String application) {
    NavigableMap<Long, Long> series = new TreeMap<>();
    transactions.stream()
        .map(TransactionId::number)
        .sorted()
        .forEach(number -> {
          Map.Entry<Long, Long> last = series.lastEntry();
          series.put(
              last != null && last.getValue() + 1 >= number ? last.getKey() : number, number);
        });
    return new Note(at, application, series);
  }

  /// A key that no other note has, since several instances may finish the same transactions.
  ///
  /// @param block see [LogKeys#block]
  Bytes newKey(String block) {
    return Bytes.utf8(block + "%03x-%x".formatted(series.firstKey() & 0xfff, RANDOM.nextLong()));
  }

  boolean contains(long number) {
    Map.Entry<Long, Long> before = series.floorEntry(number);
    return before != null && number <= before.getValue();
  }

  long last() {
    return series.lastEntry().getValue();
  }

  Bytes encode() {
    String numbers =
        series.entrySet().stream()
            .map(each -> each.getKey() + "-" + each.getValue())
            .collect(Collectors.joining(","));
    return Bytes.utf8(VERSION + " " + at + " " + application + " " + numbers);
  }

  /// @throws IllegalStateException if a newer release has written it
  static Note decode(KeyValue stored) {
    String[] fields = stored.value().toUtf8().split(" ", 4);
    if (!fields[0].equals(String.valueOf(VERSION))) {
      throw new IllegalStateException(
          "%s has the unknown format %s: update this program"
              .formatted(stored.key().toUtf8(), fields[0]));
    }
    NavigableMap<Long, Long> series = new TreeMap<>();
    for (String each : fields[3].split(",", -1)) {
      String[] ends = each.split("-", 2);
      series.put(Long.parseLong(ends[0]), Long.parseLong(ends[1]));
    }
    return new Note(Instant.parse(fields[1]), fields[2], series);
  }
}
