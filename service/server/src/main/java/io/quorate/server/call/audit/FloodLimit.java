package io.quorate.server.call.audit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Limits the lines that anybody can cause without rights, such as failed logins, so that they do
/// not fill the disk. Each host and operation has its own limit, so one flood hides no other
/// attempts. Thread-safe.
final class FloodLimit {
  static final Duration PERIOD = Duration.ofMinutes(1);
  static final int LINES_PER_SOURCE = 60;
  static final int LINES_MAX = 600;

  private record Source(String ip, String operation) {}

  private static final class Counts {
    int logged;
    long omitted;
  }

  /// Stands for the sources that appear when [#LINES_MAX] is reached, which bounds the map.
  private static final Source OTHERS = new Source("*", "*");

  private final Map<Source, Counts> sources = new LinkedHashMap<>();
  private int logged;

  /// Counts an attempt, and returns whether it gets a line.
  synchronized boolean admits(String ip, String operation) {
    Source source = new Source(ip, operation);
    boolean hasRoom = logged < LINES_MAX;
    Counts counts =
        sources.computeIfAbsent(
            hasRoom || sources.containsKey(source) ? source : OTHERS, _ -> new Counts());
    if (hasRoom && counts.logged < LINES_PER_SOURCE) {
      counts.logged++;
      logged++;
      return true;
    }
    counts.omitted++;
    return false;
  }

  /// Begins the next period. Returns a line for each source with omitted attempts.
  synchronized List<AuditLine> endPeriod() {
    List<AuditLine> lines = new ArrayList<>();
    sources.forEach((source, counts) -> {
      if (counts.omitted > 0) {
        lines.add(
            new AuditLine()
                .with("ip", source.ip)
                .with("operation", source.operation)
                .with("omitted", counts.omitted));
      }
    });
    sources.clear();
    logged = 0;
    return lines;
  }
}
