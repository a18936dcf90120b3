package io.quorate.archive.read;

import io.quorate.archive.format.Base;
import io.quorate.archive.format.EndedSpan;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.PointSearch;
import io.quorate.archive.format.Span;
import io.quorate.archive.format.Timeline;
import io.quorate.archive.store.ArchiveException;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds what the earlier points of a timeline have of a keyspace. It steps over points that cannot
/// be read.
final class EarlierStates {
  private final Timeline timeline;
  private @Nullable NavigableSet<Long> listed;

  EarlierStates(Timeline timeline) {
    this.timeline = timeline;
  }

  private NavigableSet<Long> upTo(long point) throws IOException {
    if (listed == null) {
      listed = timeline.pointsBetween(0, Long.MAX_VALUE);
    }
    return listed.headSet(point, true);
  }

  Optional<Point> lastPoint(long limit) throws IOException {
    return Coverage.lastReadable(timeline, upTo(limit));
  }

  /// The last state of a name up to a point. It may be that of a keyspace which was dropped or
  /// replaced since.
  Optional<Selection.State> lastState(String name, Point from) throws IOException {
    for (Optional<Point> next = Optional.of(from); next.isPresent(); ) {
      Point point = next.get();
      Optional<Entry> entry = point.entry(name);
      if (entry.isPresent() && entry.get().isIn(point.number())) {
        return Optional.of(Selection.State.at(point, entry.get()));
      }
      Optional<Span> latest = entry.flatMap(Entry::span);
      next = lastPoint(latest.isPresent() ? latest.get().last().point() : lastEnded(name, point));
    }
    return Optional.empty();
  }

  private long lastEnded(String name, Point point) throws IOException {
    try {
      return timeline.endedSpans(point).stream()
          .map(EndedSpan::span)
          .filter(span -> span.keyspace().equals(name))
          .mapToLong(span -> span.last().point())
          .max()
          .orElse(0);
    } catch (ArchiveException _) {
      return point.endedSpans().point() - 1;
    }
  }

  /// The last point before a state in which its keyspace does not have that base yet.
  Optional<Point> beforeBase(Selection.State state) throws IOException {
    Base.Name base = state.base().name();
    return lastPoint(
        PointSearch.lastIntact(
                upTo(state.stamp().point() - 1),
                each ->
                    each < base.point()
                        || timeline
                            .point(each)
                            .entry(state.entry().name())
                            .flatMap(Entry::base)
                            .filter(other -> other.name().point() >= base.point())
                            .isEmpty())
            .orElse(0));
  }

  /// The same state from the base before its own, with the links since that one.
  Optional<Selection.State> withOlderBase(Selection.State state) throws IOException {
    return beforeBase(state)
        .flatMap(point -> point.entry(state.entry().name()))
        .filter(entry -> entry.group() == state.entry().group())
        .flatMap(Entry::chain)
        .filter(older -> older.start() == state.chain().start())
        .flatMap(older -> older.base().map(base -> state.chain().withBase(base, older.obsolete())))
        .map(chain ->
            new Selection.State(state.entry().withChain(chain), state.stamp(), state.revision()));
  }
}
