package io.quorate.archive.read;

import io.quorate.archive.format.Base;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.Extent;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.Timeline;
import io.quorate.archive.store.ArchiveException;
import io.quorate.archive.store.MissingObjectException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;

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

  /// @param point the last one that needs the object
  private record Problem(ArchiveException cause, long point) {}

  private interface Check {
    void run() throws IOException;
  }

  private final Coverage coverage;
  private final Timeline timeline;
  private final LongConsumer progress;
  private final LongAdder bytes = new LongAdder();
  private final Queue<Problem> problems = new ConcurrentLinkedQueue<>();

  /// With the last point that needs each, like the next field.
  private final Map<Base, Long> bases = new LinkedHashMap<>();

  private final Map<Extent, Long> earlierBlocks = new LinkedHashMap<>();

  /// The last states of keyspaces that the oldest point lacks.
  private final List<Selection.State> kept = new ArrayList<>();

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
    long first = coverage.newest().oldest().point();
    long last = coverage.newest().number();
    try {
      note(first, () -> addKeyspacesOfEarlierPoints(coverage.point(first)));
      checkPoints(first, last);
      bases.forEach((base, point) -> {
        note(point, () -> timeline.readBase(base, _ -> {}));
        count(base.length());
      });
      earlierBlocks.forEach((block, point) -> note(point, () -> timeline.read(block)));
      try (PointCache cache = new PointCache(timeline.archive().store(), scratch)) {
        Replay replay = new Replay(timeline.readingFrom(cache), scratch, progress);
        kept.forEach(state -> note(first, () -> replay(replay, state, Optional.empty())));
        groups.values().forEach(group -> replay(replay, group));
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return new Result(
        last - first + 1, bases.size(), chains, comparisons, bytes.sum(), lastingProblems());
  }

  /// An archiver may have deleted old points meanwhile.
  private List<String> lastingProblems() throws IOException {
    long oldest =
        problems.isEmpty() ? 0 : timeline.newest().orElse(coverage.newest()).oldest().point();
    return problems.stream()
        .filter(each -> each.point >= oldest || !(each.cause instanceof MissingObjectException))
        .map(each -> String.valueOf(each.cause.getMessage()))
        .distinct()
        .sorted()
        .toList();
  }

  /// Damage is noted, and the verification goes on. An outage of the store ends it.
  private void note(long point, Check check) {
    try {
      check.run();
    } catch (ArchiveException e) {
      problems.add(new Problem(e, point));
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
        .forEach(number -> note(oldest.number(), () -> addKept(timeline.point(number), oldest)));
  }

  private void addKept(Point point, Point oldest) {
    boolean isWhole = oldest.whole().filter(span -> span.last().equals(point.stamp())).isPresent();
    addBlock(point.settings(), oldest.number());
    for (Entry entry : point.entries()) {
      if (isWhole
          || oldest.entry(entry.name()).filter(later -> later.isIn(point.number())).isPresent()) {
        kept.add(add(Selection.State.at(point, entry), oldest.number()));
      }
    }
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
                  note(number, () -> intact.add(timeline.check(number, length)));
                  count(length);
                  return intact;
                }))
        .flatMap(List::stream)
        .forEach(this::add);
  }

  private void add(Point point) {
    addBlock(point.settings(), point.number());
    addBlock(point.endedSpans(), point.number());
    for (Entry entry : point.entries()) {
      if (entry.isIn(point.number())) {
        Selection.State state = add(Selection.State.at(point, entry), point.number());
        groups.computeIfAbsent(entry.group(), _ -> new Replayed(state)).add(state);
      }
    }
  }

  private Selection.State add(Selection.State state, long neededBy) {
    bases.put(state.base(), neededBy);
    addBlock(state.entry().leases().block(), neededBy);
    return state;
  }

  private void addBlock(Extent block, long neededBy) {
    if (!block.isNone() && block.point() < coverage.newest().oldest().point()) {
      earlierBlocks.put(block, neededBy);
    }
  }

  private void replay(Replay replay, Replayed group) {
    Selection.State newest = group.newest;
    if (group.beforeNewest.isPresent()) {
      Selection.State before = group.beforeNewest.get();
      if (!before.base().equals(group.oldest.base())) {
        note(group.oldest.stamp().point(), () -> replay(replay, group.oldest, Optional.empty()));
      }
      boolean reachesBase =
          before.chain().start() == newest.chain().start()
              && before.revision() >= newest.base().revision();
      note(
          before.stamp().point(),
          () -> replay(replay, before, Optional.of(newest.base()).filter(_ -> reachesBase)));
    }
    note(newest.stamp().point(), () -> replay(replay, newest, Optional.empty()));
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
