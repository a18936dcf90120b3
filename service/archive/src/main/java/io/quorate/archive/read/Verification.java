package io.quorate.archive.read;

import io.quorate.archive.store.ArchiveException;
import java.util.ArrayList;
import io.quorate.archive.format.Base;
import java.util.Collections;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.Extent;
import java.util.stream.Gatherers;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.nio.file.Path;
import io.quorate.archive.format.Point;
import java.util.function.Predicate;
import java.util.Set;
import io.quorate.archive.format.Timeline;
import java.util.TreeMap;
import java.io.UncheckedIOException;
/// Checks a timeline. It reads every block of each point that can be restored, and of each base
/// that they use. Of each keyspace it replays the oldest chain, which reaches behind these points,
/// and the two newest ones. It compares the result of the one before the newest with the next base.
public final class Verification {
  private static final int THREADS = 8;

  /// @param chains how many were replayed
  /// @param comparisons how many of them were compared with the next base
  /// @param problems each names an object
  public record Result(
      long points, long bases, long chains, long comparisons, long bytes, List<String> problems) {}

  /// The states of one group that are replayed.
  private static final class Replayed {
    final Selection.State oldest;
    Optional<Selection.State> beforeNewest = Optional.empty();
    Selection.State newest;

    Replayed(Selection.State first) {
      oldest = first;
      newest = first;
    }

    void add(Selection.State state) {
      if (!state.base().equals(newest.base())) {
        beforeNewest = Optional.of(newest);
      }
      newest = state;
    }
  }

  private interface Check {
    void run() throws IOException;
  }

  private final Coverage coverage;
  private final Timeline timeline;
  private final LongConsumer progress;
  private final LongAdder bytes = new LongAdder();
  private final Set<String> problems = Collections.synchronizedSet(new LinkedHashSet<>());
  private final Set<Base> bases = new LinkedHashSet<>();
  private final Set<Extent> earlierBlocks = new LinkedHashSet<>();
  private final Map<Long, Replayed> groups = new TreeMap<>();
  private long chains;
  private long comparisons;

  /// @param progress gets the number of bytes of each object or block that was read
  public Verification(Coverage coverage, LongConsumer progress) {
    this.coverage = coverage;
    this.timeline = coverage.timeline();
    this.progress = progress;
  }

  /// @param scratch a folder with room for the changes of the chains that are replayed
  public Result run(Path scratch) throws IOException {
    Point newest = coverage.newest();
    try {
      note(() -> addKeyspacesOfEarlierPoints(coverage.point(newest.oldest().point())));
      checkPoints(newest.oldest().point(), newest.number());
      bases.forEach(base -> note(() -> timeline.readBase(base, _ -> {})));
      bases.forEach(base -> count(base.length()));
      earlierBlocks.forEach(block -> note(() -> timeline.read(block)));
      try (PointCache cache = new PointCache(timeline.archive().store(), scratch)) {
        Replay replay = new Replay(timeline.readingFrom(cache), scratch, progress);
        groups.values().forEach(group -> replay(replay, group));
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    long points = newest.number() - newest.oldest().point() + 1;
    return new Result(points, bases.size(), chains, comparisons, bytes.sum(), List.copyOf(problems));
  }

  /// Damage is noted, and the verification goes on. An outage of the store ends it.
  private void note(Check check) {
    try {
      check.run();
    } catch (ArchiveException e) {
      problems.add(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void count(long length) {
    bytes.add(length);
    progress.accept(length);
  }

  private void addKeyspacesOfEarlierPoints(Point oldest) {
    oldest
        .latestSpans()
        .map(span -> span.last().point())
        .filter(number -> number < oldest.number())
        .distinct()
        .sorted()
        .forEach(number -> note(() -> addKept(timeline.point(number), oldest)));
  }

  private void addKept(Point point, Point oldest) {
    boolean isWhole = oldest.whole().filter(span -> span.last().equals(point.stamp())).isPresent();
    add(
        point,
        entry ->
            isWhole
                || oldest.entry(entry.name()).filter(later -> later.isIn(point.number())).isPresent());
  }

  private void checkPoints(long first, long last) throws IOException {
    NavigableMap<Long, Long> lengths = timeline.listPoints(Integer.MAX_VALUE);
    LongStream.rangeClosed(first, last)
        .boxed()
        .gather(
            Gatherers.mapConcurrent(
                THREADS,
                number -> {
                  List<Point> intact = new ArrayList<>();
                  long length = lengths.getOrDefault(number, 0L);
                  note(() -> intact.add(timeline.check(number, length)));
                  count(length);
                  return intact;
                }))
        .flatMap(List::stream)
        .forEach(point -> add(point, _ -> true));
  }

  private void add(Point point, Predicate<Entry> isKept) {
    addBlock(point.settings());
    addBlock(point.endedSpans());
    for (Entry entry : point.entries()) {
      if (entry.isIn(point.number()) && isKept.test(entry)) {
        Selection.State state = Selection.State.at(point, entry);
        bases.add(state.base());
        addBlock(entry.leases().block());
        groups.computeIfAbsent(entry.group(), _ -> new Replayed(state)).add(state);
      }
    }
  }

  private void addBlock(Extent block) {
    if (!block.isNone() && block.point() < coverage.newest().oldest().point()) {
      earlierBlocks.add(block);
    }
  }

  private void replay(Replay replay, Replayed group) {
    Selection.State newest = group.newest;
    if (group.beforeNewest.isPresent()) {
      Selection.State before = group.beforeNewest.get();
      if (!before.base().equals(group.oldest.base())) {
        note(() -> replay(replay, group.oldest, Optional.empty()));
      }
      boolean reachesBase =
          before.chain().start() == newest.chain().start()
              && before.revision() >= newest.base().revision();
      note(() -> replay(replay, before, Optional.of(newest.base()).filter(_ -> reachesBase)));
    }
    note(() -> replay(replay, newest, Optional.empty()));
  }

  private void replay(Replay replay, Selection.State state, Optional<Base> next)
      throws IOException {
    KeyHashes keys = new KeyHashes();
    replay.readBase(state.base(), keys::add);
    long[] sumAtNext = {keys.sum()};
    replay.readChanges(
        state,
        change -> {
          if (!keys.add(change)) {
            throw mismatch(state.base(), "the change at revision " + change.modRevision());
          }
          if (next.filter(base -> change.modRevision() <= base.revision()).isPresent()) {
            sumAtNext[0] = keys.sum();
          }
        });
    chains++;
    if (next.isPresent()) {
      replay.readBase(next.get(), version -> sumAtNext[0] -= KeyHashes.hash(version));
      comparisons++;
      if (sumAtNext[0] != 0) {
        throw mismatch(state.base(), timeline.nameOf(next.get().name()));
      }
    }
  }

  private ArchiveException mismatch(Base base, String other) {
    return timeline
        .archive()
        .failure(timeline.nameOf(base.name()), "and the changes after it do not lead to " + other);
  }
}
