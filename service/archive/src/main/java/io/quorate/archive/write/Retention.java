package io.quorate.archive.write;

import io.quorate.archive.format.Base;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.PointSearch;
import io.quorate.archive.format.Span;
import io.quorate.archive.format.Stamp;
import io.quorate.archive.format.Timeline;
import io.quorate.archive.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/// Deletes, in the background, what no restore within the period needs.
///
/// The last point before the period stays, however old it is, with all that it refers to. So each
/// keyspace that exists keeps its newest state. A point becomes the [oldest][Point#oldest] before
/// its predecessors are deleted, so readers do not look for them.
final class Retention {
  private static final Duration PASS_INTERVAL_MAX = Duration.ofHours(1);
  private static final int PASSES_PER_PERIOD = 8;

  /// The objects to which a point refers.
  private static final class Needed {
    final Set<Long> points = new HashSet<>();
    final Set<Base.Name> bases = new HashSet<>();

    void add(Point point) {
      points.addAll(List.of(point.number(), point.settings().point(), point.endedSpans().point()));
    }

    void add(Entry entry) {
      points.add(entry.leases().block().point());
      entry.chain().ifPresent(chain -> chain.points().forEach(points::add));
      entry.base().ifPresent(base -> bases.add(base.name()));
    }
  }

  private final Host host;
  private final Duration period;
  private final Set<Base.Name> broken = ConcurrentHashMap.newKeySet();
  private volatile Stamp oldest = Stamp.ZERO;
  private volatile long damagedBefore;
  private volatile boolean isPassing;
  private long nextPassNanos;

  /// When this began, by both clocks. A clock that jumps ahead must not shorten the period.
  private final Instant begun;

  private final long begunNanos;

  Retention(Host host, Duration period) {
    this.host = host;
    this.period = period;
    this.begun = host.now();
    this.begunNanos = host.environment().nanoTime();
    this.nextPassNanos = begunNanos;
  }

  /// The oldest point that the next point has to keep.
  Stamp oldest() {
    return oldest;
  }

  /// Whether the base is cut short, or it or a point with a link after it has disappeared.
  boolean isBroken(Base base) {
    return broken.contains(base.name());
  }

  /// A point before this one has disappeared, so blocks from there should be written again.
  long damagedBefore() {
    return damagedBefore;
  }

  /// Begins a pass if one is due.
  void follow(Timeline timeline, Point stored) {
    long now = host.environment().nanoTime();
    if (isPassing || now - nextPassNanos < 0) {
      return;
    }
    isPassing = true;
    nextPassNanos =
        now
            + Collections.min(List.of(PASS_INTERVAL_MAX, period.dividedBy(PASSES_PER_PERIOD)))
                .toNanos();
    host.threads()
        .execute(() -> {
          try {
            pass(timeline, stored);
          } catch (IOException e) {
            host.log().accept("cannot delete old points: " + e.getMessage());
          } finally {
            isPassing = false;
          }
        });
  }

  private void pass(Timeline timeline, Point newest) throws IOException {
    NavigableMap<Long, Long> points = timeline.listPoints(Integer.MAX_VALUE);
    Map<Base.Name, Long> bases = timeline.listBases();
    // A writer that has slept for a whole period may have used the number of a deleted point.
    if (points.isEmpty()
        || timeline.point(points.lastKey()).source().archiver() != newest.source().archiver()) {
      return;
    }
    noteMissing(newest, points.navigableKeySet(), bases);
    var _ = timeline.archive().create(timeline.id()); // its announcement is the oldest object
    Instant steady = begun.plusNanos(host.environment().nanoTime() - begunNanos);
    Instant begin = Collections.min(List.of(newest.time(), steady)).minus(period);
    long next =
        PointSearch.last(
            newest.oldest().point(),
            newest.number(),
            each -> !timeline.timeOf(each).isAfter(begin));
    if (next > newest.oldest().point()) {
      oldest = new Stamp(next, timeline.timeOf(next));
    }
    delete(
        timeline,
        timeline.point(newest.oldest().point()),
        points.navigableKeySet(),
        bases.keySet());
  }

  /// Somebody else may delete objects, such as a lifecycle rule of the bucket.
  private void noteMissing(Point newest, NavigableSet<Long> points, Map<Base.Name, Long> bases) {
    LongPredicate isMissing = number -> number != 0 && !points.contains(number);
    broken.clear();
    boolean lacksBlock =
        isMissing.test(newest.settings().point()) || isMissing.test(newest.endedSpans().point());
    for (Entry entry : newest.entries()) {
      lacksBlock |= isMissing.test(entry.leases().block().point());
      if (entry.base().isPresent()
          && (bases.getOrDefault(entry.base().get().name(), -1L) != entry.base().get().length()
              || entry.chain().orElseThrow().keptPoints(newest.oldest()).anyMatch(isMissing))) {
        broken.add(entry.base().get().name());
      }
    }
    if (lacksBlock || !broken.isEmpty()) {
      damagedBefore = newest.number();
      host.log()
          .accept(
              "objects have disappeared from the archive, so %d keyspaces get new bases; run 'quorate archive verify', and check the rules of the store"
                  .formatted(broken.size()));
    }
  }

  private static void delete(
      Timeline timeline, Point kept, NavigableSet<Long> points, Set<Base.Name> bases)
      throws IOException {
    Needed needed = neededBy(timeline, kept);
    ObjectStore store = timeline.archive().store();
    for (long number : points.headSet(kept.number())) {
      if (!needed.points.contains(number)) {
        store.delete(timeline.nameOf(number));
      }
    }
    // Later points may take any base that was begun after the one that their keyspace has here.
    Map<Long, Long> firstUseful = new HashMap<>();
    for (Entry entry : kept.entries()) {
      firstUseful.put(entry.group(), entry.base().map(base -> base.name().point()).orElse(0L));
    }
    for (Base.Name base : bases) {
      if (base.point() < firstUseful.getOrDefault(base.group(), kept.number())
          && !needed.bases.contains(base)) {
        store.delete(timeline.nameOf(base));
      }
    }
    timeline.deleteUnfinished();
  }

  /// A keyspace that the point lacks keeps the last point that has it.
  private static Needed neededBy(Timeline timeline, Point kept) throws IOException {
    Needed needed = new Needed();
    needed.add(kept);
    kept.entries().forEach(needed::add);
    Map<Long, List<Span>> earlier =
        kept.latestSpans()
            .filter(span -> span.last().point() < kept.number())
            .collect(
                Collectors.groupingBy(
                    span -> span.last().point(), TreeMap::new, Collectors.toList()));
    for (Map.Entry<Long, List<Span>> each : earlier.entrySet()) {
      Point point = timeline.point(each.getKey());
      needed.add(point);
      Set<String> names = each.getValue().stream().map(Span::keyspace).collect(Collectors.toSet());
      point.entries().stream()
          .filter(entry -> names.contains(entry.name()) || names.contains(Span.ALL))
          .forEach(needed::add);
    }
    return needed;
  }
}
