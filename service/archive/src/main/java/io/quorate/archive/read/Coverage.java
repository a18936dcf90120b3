package io.quorate.archive.read;

import io.quorate.archive.format.EndedSpan;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.PointSearch;
import io.quorate.archive.format.Span;
import io.quorate.archive.format.Timeline;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The times and revisions that one timeline can restore, as its newest point lists them.
public final class Coverage {
  private final Timeline timeline;
  private final Point newest;
  private @Nullable List<Span> ended;

  Coverage(Timeline timeline, Point newest) {
    this.timeline = timeline;
    this.newest = newest;
  }

  public Timeline timeline() {
    return timeline;
  }

  public Point newest() {
    return newest;
  }

  /// Those of each keyspace are in the order of time.
  public List<Span> spans() throws IOException {
    if (ended == null) {
      ended = timeline.endedSpans(newest).stream().map(EndedSpan::span).toList();
    }
    return Stream.concat(ended.stream(), newest.latestSpans())
        .map(span -> span.from(newest.oldest()))
        .toList();
  }

  List<Span> spansOf(String keyspace) throws IOException {
    return spans().stream().filter(span -> span.keyspace().equals(keyspace)).toList();
  }

  /// The span of all points, whatever they have.
  Span allPoints() {
    return new Span(Span.ALL, 0, newest.oldest(), newest.stamp(), 0);
  }

  private Optional<Span> latestOf(String keyspace) {
    return newest
        .latestSpans()
        .filter(span -> span.keyspace().equals(keyspace))
        .findFirst()
        .map(span -> span.from(newest.oldest()));
  }

  /// Reads the ended spans only if the latest one does not do.
  Optional<Span> lastSpanOf(String keyspace) throws IOException {
    Optional<Span> latest = latestOf(keyspace);
    return latest.isPresent() ? latest : spansOf(keyspace).stream().reduce((_, later) -> later);
  }

  /// The span with this time. The latest one may still go on, so it also has the times that would
  /// not be a gap yet.
  Optional<Span> spanAt(String keyspace, Instant time) throws IOException {
    Optional<Span> latest = latestOf(keyspace).filter(span -> mayHave(span, time));
    return latest.isPresent()
        ? latest
        : spansOf(keyspace).stream().filter(span -> span.contains(time)).findFirst();
  }

  boolean mayHave(Span latest, Instant time) {
    Duration ageMax = Point.ageMax(newest.source().interval());
    boolean goesOn = !newest.time().isAfter(latest.last().time().plus(ageMax));
    return latest.contains(time)
        || (goesOn
            && time.isAfter(latest.last().time())
            && !time.isAfter(latest.last().time().plus(ageMax)));
  }

  /// The last point of a span at or before a time, whatever it has.
  Point pointAt(Span span, Instant time) throws IOException {
    if (!time.isBefore(span.last().time())) {
      return point(span.last().point());
    }
    return point(
        PointSearch.last(
            span.first().point(),
            span.last().point(),
            each -> !timeline.timeOf(each).isAfter(time)));
  }

  /// The last point up to this one that has the keyspace, or all of them.
  Point lastWith(String keyspace, Point point) throws IOException {
    long number = spanIn(point, keyspace).last().point();
    return number == point.number() ? point : point(number);
  }

  /// The first point of a span that has the keyspace at this revision or a later one.
  Point firstWith(Span span, long revision) throws IOException {
    long before =
        PointSearch.last(
            span.first().point() - 1,
            span.last().point() - 1,
            each -> spanIn(point(each), span.keyspace()).revision() < revision);
    return lastWith(span.keyspace(), point(before + 1));
  }

  private static Span spanIn(Point point, String keyspace) {
    return point
        .latestSpans()
        .filter(span -> span.keyspace().equals(keyspace))
        .findFirst()
        .orElseThrow();
  }

  Point point(long number) throws IOException {
    return number == newest.number() ? newest : timeline.point(number);
  }
}
