package io.quorate.archive.write;

import io.quorate.archive.format.Entry;
import io.quorate.archive.format.Point;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Logs when the trouble of a keyspace begins and ends, and not at each point. Thread-safe.
final class Problems {
  private final Consumer<String> log;
  private final Set<String> troubled = ConcurrentHashMap.newKeySet();

  Problems(Consumer<String> log) {
    this.log = log;
  }

  void note(Entry keyspace, Exception cause) {
    note(keyspace, String.valueOf(cause.getMessage()));
  }

  void note(Entry keyspace, String reason) {
    if (troubled.add(keyspace.name())) {
      log.accept("cannot archive keyspace %s: %s".formatted(keyspace.name(), reason));
    }
  }

  /// A gap is logged even if the keyspace is in trouble already.
  void noteGap(Entry keyspace, String reason) {
    troubled.remove(keyspace.name());
    note(keyspace, reason);
  }

  /// Called for each stored point.
  void resolve(Point point) {
    Set<String> missing = new HashSet<>();
    for (Entry entry : point.entries()) {
      if (!entry.isIn(point.number())) {
        missing.add(entry.name());
      } else if (troubled.remove(entry.name())) {
        log.accept("keyspace %s is in point %d".formatted(entry.name(), point.number()));
      }
    }
    troubled.retainAll(missing);
  }
}
