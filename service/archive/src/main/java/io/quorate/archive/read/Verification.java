package io.quorate.archive.read;

import io.quorate.archive.format.Base;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.Extent;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.Span;
import io.quorate.archive.format.Stamp;
import io.quorate.archive.format.Timeline;
import io.quorate.archive.store.ArchiveException;
import io.quorate.archive.store.MissingObjectException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Checks a timeline. It reads every block of each point that can be restored, and of each base
/// that they use. It restores the newest state of each keyspace. It also replays the oldest chain,
/// which reaches behind these points, and compares the one before the newest with the next base.
public final class Verification {
  /// In a loss, stands for each of the keyspaces. [Span#ALL] stands only for their cluster.
  public static final String EVERY_KEYSPACE = "**";

  private static final int THREADS = 8;

  /// @param chains how many were replayed
  /// @param comparisons how many of them were compared with the next base
  /// @param problems each names an object
  /// @param losses the periods that the problems cost
  public record Result(
      long points,
      long bases,
      long chains,
      long comparisons,
      long bytes,
      Restored restored,
      List<String> problems,
      List<Span> losses) {}

  /// The newest states.
  ///
  /// @param compared how many of the keyspaces had figures of the cluster
  public record Restored(long keyspaces, long compared, long keys) {}

  /// The points in which a keyspace has the same base.
  private static final class Run {
    final Stamp first;
    Selection.State last;

    Run(Selection.State state) {
      first = state.stamp();
      last = state;
    }
  }

  private interface Check {
    void run() throws IOException;
  }

  private final Coverage coverage;
  private final Timeline timeline;
  private final LongConsumer progress;
  private final LongAdder bytes = new LongAdder();

  /// With the last point that needs the object.
  private final Map<ArchiveException, Long> problems = new ConcurrentHashMap<>();

  private final Set<String> damaged = ConcurrentHashMap.newKeySet();

  /// Whether a block can be read, for those of earlier and of damaged points.
  private final Map<Extent, Boolean> blocks = new HashMap<>();

  /// The last states of keyspaces that the oldest point lacks.
  private final List<Run> kept = new ArrayList<>();

  private final Map<Long, List<Run>> runsByGroup = new TreeMap<>();
  private final Losses losses = new Losses();
  private Stamp previous;
  private Restored restored = new Restored(0, 0, 0);
  private long chains;
  private long comparisons;

  /// @param progress gets the number of bytes of each object or block that was read
  public Verification(Coverage coverage, LongConsumer progress) {
    this.coverage = coverage;
    this.timeline = coverage.timeline();
    this.progress = progress;
    Stamp oldest = coverage.newest().oldest();
    this.previous = new Stamp(oldest.point() - 1, oldest.time().minusMillis(1));
  }

  /// @param scratch a folder with room for the largest keyspace, and for the changes of the chains
  ///   that are replayed
  public Result run(Path scratch) throws IOException {
    long first = coverage.newest().oldest().point();
    long last = coverage.newest().number();
    try (PointCache cache = new PointCache(timeline.archive().store(), scratch)) {
      note(first, () -> addKeyspacesOfEarlierPoints(coverage.point(first)));
      checkPoints(first, last);
      Replay replay = new Replay(timeline.readingFrom(cache), scratch, progress);
      int bases = checkBases(replay);
      Set<String> unreadable = Set.copyOf(damaged);
      RestoreTrial trial = new RestoreTrial(coverage, replay, scratch);
      for (Run run : kept) {
        boolean isNewest = !runsByGroup.containsKey(run.last.entry().group());
        attempt(run, isNewest ? () -> restore(trial, run.last) : () -> trial.replay(run.last));
      }
      runsByGroup.values().forEach(runs -> attempt(trial, runs));
      addLosses(new Fallback(timeline, replay), unreadable);
      return result(last - first + 1, bases);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /// An archiver may have deleted old points meanwhile.
  private Result result(long points, long bases) throws IOException {
    long oldest =
        problems.isEmpty() ? 0 : Coverage.of(timeline).orElse(coverage).newest().oldest().point();
    Stream<String> lasting =
        problems.entrySet().stream()
            .filter(each ->
                each.getValue() >= oldest || !(each.getKey() instanceof MissingObjectException))
            .map(each -> String.valueOf(each.getKey().getMessage()));
    List<String> all =
        Stream.concat(coverage.unreadable().stream(), lasting.distinct().sorted()).toList();
    return new Result(
        points,
        bases,
        chains,
        comparisons,
        bytes.sum(),
        restored,
        all,
        all.isEmpty() ? List.of() : losses.spans());
  }

  /// Damage is noted, and the verification goes on. An outage of the store ends it.
  ///
  /// @return whether the check has passed
  private boolean note(long point, Check check) {
    try {
      check.run();
      return true;
    } catch (ArchiveException e) {
      problems.put(e, Math.max(point, coverage.newest().oldest().point()));
      damaged.add(e.object());
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void addKeyspacesOfEarlierPoints(Point oldest) {
    oldest
        .latestSpans()
        .map(span -> span.last().point())
        .filter(number -> number < oldest.number())
        .distinct()
        .sorted()
        .forEach(number -> {
          if (!note(number, () -> addKept(timeline.point(number), oldest))) {
            oldest
                .latestSpans()
                .filter(span -> span.last().point() == number)
                .forEach(span -> losses.add(span.keyspace(), span.last(), span.last()));
          }
        });
  }

  private void addKept(Point point, Point oldest) {
    boolean isWhole = oldest.whole().filter(span -> span.last().equals(point.stamp())).isPresent();
    checkBlock(point.settings(), Span.ALL, point);
    for (Entry entry : point.entries()) {
      if (isWhole
          || oldest.entry(entry.name()).filter(later -> later.isIn(point.number())).isPresent()) {
        checkBlock(entry.leases().block(), entry.name(), point);
        kept.add(new Run(Selection.State.at(point, entry)));
      }
    }
  }

  private void checkPoints(long first, long last) throws IOException {
    NavigableMap<Long, Long> lengths = timeline.listPoints(Integer.MAX_VALUE);
    LongStream.rangeClosed(first, last)
        .boxed()
        .gather(
            Gatherers.mapConcurrent(
                THREADS, number -> checkPoint(number, lengths.getOrDefault(number, 0L))))
        .flatMap(List::stream)
        .forEach(this::add);
  }

  /// Returns the point if its head can be read, although other blocks may be damaged.
  private List<Point> checkPoint(long number, long length) {
    List<Point> found = new ArrayList<>();
    if (!note(number, () -> found.add(timeline.check(number, length))) && length > 0) {
      note(number, () -> found.add(timeline.point(number)));
    }
    bytes.add(length);
    progress.accept(length);
    return found;
  }

  private void add(Point point) {
    if (point.number() > previous.point() + 1) {
      losses.add(
          EVERY_KEYSPACE,
          after(previous),
          new Stamp(point.number() - 1, point.time().minusMillis(1)));
    }
    previous = point.stamp();
    checkBlock(point.settings(), Span.ALL, point);
    var _ = isReadable(point.endedSpans(), point);
    for (Entry entry : point.entries()) {
      if (entry.isIn(point.number())) {
        checkBlock(entry.leases().block(), entry.name(), point);
        Selection.State state = Selection.State.at(point, entry);
        List<Run> runs = runsByGroup.computeIfAbsent(entry.group(), _ -> new ArrayList<>());
        if (runs.isEmpty() || !runs.getLast().last.base().name().equals(state.base().name())) {
          runs.add(new Run(state));
        }
        runs.getLast().last = state;
      }
    }
  }

  private static Stamp after(Stamp stamp) {
    return new Stamp(stamp.point() + 1, stamp.time().plusMillis(1));
  }

  private void checkBlock(Extent block, String keyspace, Point point) {
    if (!isReadable(block, point)) {
      losses.add(keyspace, point.stamp(), point.stamp());
    }
  }

  private boolean isReadable(Extent block, Point point) {
    boolean isChecked =
        block.isNone()
            || (block.point() >= coverage.newest().oldest().point() && !isDamaged(block.point()));
    return isChecked
        || blocks.computeIfAbsent(block, _ -> note(point.number(), () -> timeline.read(block)));
  }

  private boolean isDamaged(long point) {
    return !damaged.isEmpty() && damaged.contains(timeline.nameOf(point));
  }

  private List<Run> allRuns() {
    return Stream.concat(kept.stream(), runsByGroup.values().stream().flatMap(List::stream))
        .toList();
  }

  /// Returns their number.
  private int checkBases(Replay replay) {
    Map<Base, Long> lastPoints = new LinkedHashMap<>();
    allRuns().forEach(run -> lastPoints.put(run.last.base(), run.last.stamp().point()));
    lastPoints.forEach((base, point) -> {
      note(point, () -> replay.readBase(base, _ -> {}));
      bytes.add(base.length());
    });
    return lastPoints.size();
  }

  private void attempt(RestoreTrial trial, List<Run> runs) {
    Selection.State newest = runs.getLast().last;
    if (runs.size() > 2) {
      attempt(runs.getFirst(), () -> trial.replay(runs.getFirst().last));
    }
    if (runs.size() > 1) {
      Run run = runs.get(runs.size() - 2);
      Selection.State before = run.last;
      if (before.chain().start() == newest.chain().start()
          && before.revision() >= newest.base().revision()) {
        attempt(
            run,
            () -> {
              trial.replayTo(before, newest.base());
              comparisons++;
            });
      } else {
        attempt(run, () -> trial.replay(before));
      }
    }
    attempt(runs.getLast(), () -> restore(trial, newest));
  }

  private void attempt(Run run, Check replay) {
    chains += note(run.last.stamp().point(), replay) ? 1 : 0;
  }

  private void restore(RestoreTrial trial, Selection.State state) throws IOException {
    long keys = trial.restore(state);
    restored =
        new Restored(
            restored.keyspaces + 1,
            restored.compared + (state.size().isPresent() ? 1 : 0),
            restored.keys + keys);
  }

  /// Tries the runs that may need a damaged object, as a restore would.
  ///
  /// @param unreadable any other damaged base can be read, and gives a wrong result
  private void addLosses(Fallback fallback, Set<String> unreadable) throws IOException {
    NavigableSet<Long> points = new TreeSet<>();
    damaged.forEach(object -> timeline.pointOf(object).ifPresent(points::add));
    for (Run run : allRuns()) {
      Selection.State state = run.last;
      String base = timeline.nameOf(state.base().name());
      if (damaged.contains(base) && !unreadable.contains(base)) {
        losses.add(state.entry().name(), run.first, state.stamp());
      } else if (damaged.contains(base)
          || (!points.isEmpty() && state.chain().points().anyMatch(points::contains))) {
        try {
          var _ = fallback.exact(state);
        } catch (ArchiveException damage) {
          Stamp good =
              fallback.lastGood(state, damage).map(Selection.State::stamp).orElse(Stamp.ZERO);
          losses.add(state.entry().name(), Stamp.later(run.first, after(good)), state.stamp());
        }
      }
    }
  }
}
