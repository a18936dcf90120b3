package io.quorate.archive.read;

import io.quorate.archive.format.Span;
import io.quorate.archive.format.Stamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Collects the periods that cannot be restored, and joins those that touch.
final class Losses {
  private final SortedMap<String, List<Span>> byKeyspace = new TreeMap<>();

  void add(String keyspace, Stamp first, Stamp last) {
    join(
        byKeyspace.computeIfAbsent(keyspace, _ -> new ArrayList<>()),
        new Span(keyspace, 0, first, last, 0));
  }

  private static void join(List<Span> spans, Span next) {
    Span former = spans.isEmpty() ? null : spans.getLast();
    if (former == null
        || next.first().point() < former.first().point()
        || next.first().point() > former.last().point() + 1) {
      spans.add(next);
    } else {
      spans.set(
          spans.size() - 1,
          new Span(next.keyspace(), 0, former.first(), Stamp.later(former.last(), next.last()), 0));
    }
  }

  /// By keyspace and time.
  List<Span> spans() {
    List<Span> all = new ArrayList<>();
    for (List<Span> own : byKeyspace.values()) {
      List<Span> joined = new ArrayList<>();
      own.stream()
          .sorted(Comparator.comparingLong(span -> span.first().point()))
          .forEach(span -> join(joined, span));
      all.addAll(joined);
    }
    return all;
  }
}
