package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.kv.LostValueException;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.KeyTreeView;
import io.quorate.runtime.Purge.Goal;
import io.quorate.runtime.Purge.Progress;
import io.quorate.runtime.StateFiles;
import io.quorate.store.DamagedPage.Remnant;
import io.quorate.store.Segment.Place;
import io.quorate.store.Segment.Stored;
import io.quorate.wal.DiskFullException;
import io.quorate.wal.snapshot.CopyRateLimit;
import io.quorate.wal.snapshot.CopyRateLimit.Kind;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Replaces files that are mostly obsolete, or damaged, by new ones that have only the needed
/// changes.
///
/// It runs when compactions have dropped a quarter of the log, and when damaged pages were repaired
/// in memory. A view of the keys tells what is needed: what is obsolete there stays obsolete.
/// Neighbours with little content become one file.
///
/// A [Pass] cleans more thoroughly, on request.
final class Cleaner {
  /// About how many bytes a change takes in a page besides its key and value.
  private static final int CHANGE_BYTES = 20;

  /// To free space, a file is replaced if one in so many of its bytes is obsolete.
  private static final int OBSOLETE_PART = 10;

  /// A step of a [Pass] ends when its copies have taken this part of the free space.
  private static final int FREE_PART_PER_STEP = 8;

  /// Looks at each segment up to a revision once. Each step is a run of the cleaner.
  static final class Pass {
    private final Goal goal;
    private final long revision;

    /// The segments that meet the goal. During a step, its thread owns the set.
    private final Set<Segment> passed = new HashSet<>();

    private boolean isInStep;
    private Optional<Progress> stepResult = Optional.empty();

    Pass(Goal goal, long revision) {
      this.goal = goal;
      this.revision = revision;
    }

    private boolean concerns(Segment segment) {
      return segment.isSealed() && segment.firstRevision() <= revision && !passed.contains(segment);
    }
  }

  /// Segments to replace, and what replaces them.
  private record Replacement(List<Segment> old, List<Segment> copies) {}

  /// @param isComplete whether there was room for all copies
  /// @param unfinished files that are not needed
  private record Result(
      List<Replacement> replacements, boolean isComplete, List<StateFile> unfinished) {}

  private final StoredChangeLog log;
  private final StoreOptions options;
  private final StateFiles files;

  /// Since the last complete run.
  private long droppedBytes;

  /// The next run begins when so much was dropped. More than usual after a run without room.
  private long dueBytes;

  /// What was dropped and not freed since the last [Pass].
  private long unfreedBytes;

  /// The passes whose next steps precede all other runs.
  private final Queue<Pass> passes = new ArrayDeque<>(0);

  private boolean isCleaning;

  /// Whether a segment with repaired pages is not replaced yet.
  private boolean hasRepaired;

  /// The segment that was completed before its time, until all of it is in its file.
  private @Nullable Segment completed;

  Cleaner(StoredChangeLog log, StoreOptions options, StateFiles files) {
    this.log = log;
    this.options = options;
    this.files = files;
    this.dueBytes = options.writeBytes();
  }

  void dropped(long bytes) {
    droppedBytes += bytes;
    unfreedBytes += bytes;
  }

  /// At least so much of the log is obsolete.
  void hasObsolete(long obsoleteBytes) {
    droppedBytes = Math.max(droppedBytes, obsoleteBytes);
    unfreedBytes = Math.max(unfreedBytes, obsoleteBytes);
  }

  long unfreedBytes() {
    return unfreedBytes;
  }

  /// Whether a pass to free space is worth its search through all keys.
  boolean isWorthAPass() {
    return unfreedBytes
        >= Math.max(options.writeBytes() / 4, bytes(log.segments()) / (2 * OBSOLETE_PART));
  }

  /// A pass has ended, and has freed all that it could of the [#unfreedBytes] at its beginning.
  void passed(long bytes) {
    unfreedBytes = Math.max(0, unfreedBytes - bytes);
  }

  private static long bytes(List<Segment> segments) {
    return segments.stream().mapToLong(Segment::bytes).sum();
  }

  /// Returns the result of the pass's last step once. The next call queues another step.
  Progress advance(Pass pass) {
    if (pass.isInStep) {
      Progress progress = pass.stepResult.orElse(Progress.WORKING);
      pass.isInStep = pass.stepResult.isEmpty();
      pass.stepResult = Optional.empty();
      return progress;
    }
    if (log.segments().stream().noneMatch(pass::concerns)) {
      return Progress.DONE;
    }
    pass.isInStep = true;
    passes.add(pass);
    return Progress.WORKING;
  }

  private void step(Pass pass, KeyTree keys) {
    List<Segment> stored = log.segments().stream().filter(Segment::isSealed).toList();
    if (stored.isEmpty()) {
      pass.isInStep = false;
      return;
    }
    run(
        stored,
        keys,
        pass,
        result -> {
          droppedBytes = Math.max(0, droppedBytes - replace(result));
          result.replacements.forEach(each -> pass.passed.addAll(each.copies));
          pass.passed.retainAll(new HashSet<>(log.segments())); // others would stay open
          Progress progress = Progress.WORKING;
          if (!result.replacements.isEmpty()) {
            progress = Progress.NEEDS_SNAPSHOT;
          } else if (log.segments().stream().filter(pass::concerns).anyMatch(stored::contains)) {
            progress = result.isComplete ? Progress.DAMAGED : Progress.NO_ROOM;
          }
          pass.stepResult = Optional.of(progress);
        });
  }

  void proceed(KeyTree keys) {
    if (isCleaning || log.isClosed() || !keys.copies().isEmpty()) {
      return;
    }
    if (!passes.isEmpty()) {
      step(passes.remove(), keys);
      return;
    }
    hasRepaired = hasRepaired && log.segments().stream().anyMatch(Segment::isFileDamaged);
    if (hasRepaired) {
      clean(log.segments().stream().filter(Segment::isSealed).toList(), keys);
      return;
    }
    if (droppedBytes < dueBytes || isCompleting()) {
      return;
    }
    List<Segment> stored = new ArrayList<>();
    long bytes = 0;
    for (Segment segment : log.segments()) {
      if (segment.isSealed()) {
        stored.add(segment);
        bytes += segment.bytes();
      }
    }
    long cleanedBytes = bytes / (keys.isLargelyHeld() ? 2 : 4);
    if (completeLast(bytes) || stored.isEmpty() || droppedBytes < cleanedBytes) {
      return;
    }
    clean(stored, keys);
  }

  /// Damaged pages were repaired in memory.
  void repaired() {
    hasRepaired = true;
  }

  private void clean(List<Segment> stored, KeyTree keys) {
    hasRepaired = false;
    long dropped = droppedBytes;
    droppedBytes = 0;
    run(stored, keys, null, result -> cleaned(result, dropped));
  }

  private void run(List<Segment> stored, KeyTree keys, @Nullable Pass pass, Consumer<Result> done) {
    isCleaning = true;
    KeyTreeView view = keys.view();

    long number = view.number();
    keys.copies().hold(number);
    Cleaning cleaning = new Cleaning(stored, view, pass);
    files.background(
        cleaning::run,
        result -> {
          keys.copies().release(number);
          isCleaning = false;
          done.accept(result);
        });
  }

  private boolean isCompleting() {
    if (completed != null && (completed.isSealed() || !log.segments().contains(completed))) {
      completed = null; // it was divided if the disk was full
    }
    return completed != null;
  }

  /// Completes the last segment if at least half of it is obsolete. Otherwise a small keyspace
  /// would keep up to a whole segment of obsolete changes.
  ///
  /// @param sealedBytes the length of the segments that can be cleaned now; all of that may be
  ///   obsolete
  private boolean completeLast(long sealedBytes) {
    Segment last = log.segments().isEmpty() ? null : log.segments().getLast();
    if (last == null
        || log.isComplete(last)
        || last.bytes() < options.segmentBytes() / 4
        || droppedBytes < sealedBytes + last.bytes() / 2) {
      return false;
    }
    completed = last;
    log.finish(last);
    return true;
  }

  /// @param dropped how much had been dropped when the run began
  private void cleaned(Result result, long dropped) {
    dueBytes = options.writeBytes();
    if (!result.isComplete) {
      droppedBytes += dropped;
      dueBytes += droppedBytes;
    }
    unfreedBytes = Math.max(0, unfreedBytes - replace(result));
  }

  /// Returns by how much the log has become shorter.
  private long replace(Result result) {
    long before = bytes(log.segments());
    result.unfinished.forEach(files::release);
    for (Replacement replacement : result.replacements) {
      // A segment whose damage was found meanwhile is another one now. It comes with the next run.
      if (log.isClosed() || !log.segments().containsAll(replacement.old)) {
        log.releaseFiles(replacement.copies);
      } else {
        log.clean(replacement.old, replacement.copies);
        log.releaseFiles(replacement.old);
        if (replacement.old.stream().anyMatch(Segment::isFileDamaged)) {
          files.requestSnapshot();
        }
      }
    }
    return before - bytes(log.segments());
  }

  /// One run, on a background thread.
  private final class Cleaning {
    private final List<Segment> segments;
    private final LogView changes;

    /// For each segment, the oldest revision that the keys need of it.
    private final long[] oldestNeeded;

    /// Null in a usual run.
    private final @Nullable Pass pass;

    /// For each segment, the number of its needed changes up to the revision of the pass.
    private final long[] neededCounts;

    /// The segments that do not meet the goal of the pass.
    private final Set<Segment> failing = new HashSet<>();

    /// Segments are merged up to this length.
    private long mergedBytesMax = options.segmentBytes();

    private final KeyTreeView keys;

    private final CopyRateLimit.Copy pace =
        files.rateLimit().begin(Kind.MAINTENANCE, options.copiedBytesPerSecond());
    private final List<StateFile> unfinished = new ArrayList<>();

    /// Segments that are not replaced: those with a damaged page that is not repaired, and those
    /// for which there is no room.
    private final Set<Segment> staying = new HashSet<>();

    private final Map<DamagedPage.Id, List<Remnant>> remnants = log.remnants();
    private boolean isFull;
    private Optional<Copy> copy = Optional.empty();

    /// The complete files of the present replacement.
    private final List<Segment> copies = new ArrayList<>();

    Cleaning(List<Segment> segments, KeyTreeView keys, @Nullable Pass pass) {
      this.pass = pass;
      this.neededCounts = new long[segments.size()];
      this.segments = segments;
      this.changes = new LogView(segments, segments.getLast().count(), null, log.cached(), files);
      this.oldestNeeded = new long[segments.size()];

      this.keys = keys;
    }

    private boolean isNeeded(LoggedChange change) {
      KeyValue kv = change.kv();
      int segment = changes.segment(kv.modRevision(), change.sub());
      if (kv.modRevision() < oldestNeeded[segment]) {
        return false; // without a search
      }
      return keys.contains(kv.key(), kv.modRevision(), change.sub());
    }

    /// If the disk is full, only segments are replaced of which nothing is needed.
    Result run() throws IOException {
      long[] needed = neededBytes();
      List<Replacement> replacements = new ArrayList<>();
      int at = 0;
      long budget = pass == null ? Long.MAX_VALUE : files.usableBytes() / FREE_PART_PER_STEP;
      mergedBytesMax = Math.min(mergedBytesMax, budget);
      boolean lacksRoom = false;
      while (at < segments.size() && budget >= 0 && !log.isAbandoned()) {
        int end = runFrom(at, needed);
        List<Segment> old = segments.subList(at, end);
        long copyBytes = Math.min(bytes(old), Arrays.stream(needed, at, end).sum());
        if (pass != null && copyBytes > 0 && copyBytes > files.usableBytes()) {
          lacksRoom = true; // the attempt would leave no room for the other keyspaces
        } else if (end > at) {
          try {
            replacements.add(new Replacement(old, copy(old)));
            budget -= copyBytes;
          } catch (LostValueException | UnavailableValueException _) {
            continue; // without the damaged segment
          } catch (DiskFullException _) {
            for (int i = at; i < end; i++) {
              if (isFull || needed[i] > 0) {
                staying.add(segments.get(i));
              }
            }
            isFull = true;
            continue;
          } catch (UncheckedIOException _) {
            return new Result(replacements, false, unfinished);
          }
        }
        at = Math.max(end, at + 1);
      }
      return new Result(replacements, !isFull && !lacksRoom, unfinished);
    }

    /// Returns the end of the segments from `first` on that are to become one file; `first` itself
    /// if that one is to stay.
    private int runFrom(int first, long[] needed) {
      int end = first;
      long sum = 0;
      boolean isWorthwhile = false;
      while (end < segments.size()
          && !staying.contains(segments.get(end))
          && (end == first || (!isFull && sum + needed[end] <= mergedBytesMax))
          && (end == first || segments.get(first).admits(segments.get(end).lastPageRevision()))) {
        long bytes = segments.get(end).bytes();
        boolean isToReplace = isTooObsolete(end, needed[end]) || segments.get(end).isFileDamaged();
        if (!isToReplace && bytes > options.segmentBytes() / 4) {
          break;
        }
        isWorthwhile |= isToReplace;
        sum += needed[end];
        end++;
      }
      return isWorthwhile ? end : first;
    }

    private boolean isTooObsolete(int at, long neededBytes) {
      Segment segment = segments.get(at);
      if (pass == null) {
        return neededBytes <= segment.bytes() / 2;
      }
      if (pass.concerns(segment) && !failing.contains(segment)) {
        boolean fails =
            neededBytes <= segment.bytes() - segment.bytes() / OBSOLETE_PART
                || (pass.goal == Goal.ERASE && mayHaveObsolete(at, pass.revision));
        (fails ? failing : pass.passed).add(segment);
      }
      return failing.contains(segment);
    }

    /// Counting the changes is much cheaper than a search for each key.
    private boolean mayHaveObsolete(int at, long revision) {
      Segment segment = segments.get(at);
      long count = 0;
      try {
        if (segment.hasLeftovers()) {
          return true;
        }
        for (int i = 0; i < segment.count() && segment.first(i).revision() <= revision; i++) {
          Page page = segment.page(i);
          pace.await(page.content().length());
          count += page.changes().stream().filter(it -> it.kv().modRevision() <= revision).count();
        }
      } catch (LostValueException
          | UnavailableValueException
          | UncheckedIOException
          | IOException _) {
        return true;
      }
      return count != neededCounts[at];
    }

    /// Also finds [#oldestNeeded] and [#neededCounts].
    private long[] neededBytes() {
      long[] needed = new long[segments.size()];
      Arrays.fill(oldestNeeded, Long.MAX_VALUE);
      keys.visit(
          Bytes.EMPTY,
          Bytes.EMPTY,
          newest -> {
            for (int i = 0; i <= newest.age(); i++) {
              var version = newest.at(i);
              int segment = changes.segment(version.revision(), version.sub());
              needed[segment] += version.length() + CHANGE_BYTES;
              neededCounts[segment] += pass != null && version.revision() <= pass.revision ? 1 : 0;
              oldestNeeded[segment] = Math.min(oldestNeeded[segment], version.revision());
            }
            pace.await(0);
            return true;
          });
      return needed;
    }

    /// Copies what is needed of some segments into one file. Their last page may reach beyond the
    /// revisions that a file [admits][Segment#admits]; those changes begin another file.
    private List<Segment> copy(List<Segment> old) throws IOException {
      copy = Optional.empty();
      copies.clear();
      int abandoned = unfinished.size();
      for (Segment segment : old) {
        for (int i = 0; i < segment.count(); i++) {
          copy(segment, i);
        }
      }
      finishCopy();
      unfinished.subList(abandoned, unfinished.size()).clear();
      return List.copyOf(copies);
    }

    private void finishCopy() throws IOException {
      if (copy.isPresent()) {
        copies.add(copy.get().finish());
        copy = Optional.empty();
      }
    }

    private void copy(Segment segment, int at) throws IOException {
      Page page;
      try {
        page = segment.page(at);
      } catch (LostValueException | UnavailableValueException e) {
        List<Remnant> left = remnants.get(segment.pageId(at));
        if (left == null) {
          staying.add(segment);
          throw e;
        }
        copyRemnants(left);
        return;
      }
      pace.await(page.content().length());
      Page.Cursor changes = page.cursor();
      while (changes.hasNext()) {
        copy(changes.next());
      }
    }

    private void copyRemnants(List<Remnant> left) throws IOException {
      boolean followsLost = false;
      for (Remnant remnant : left) {
        if (remnant.change().isPresent()) {
          copy(remnant.change().get());
        } else if (!followsLost) {
          copyFrom(remnant.revision()).appendLost(remnant.revision(), remnant.sub());
        }
        followsLost = remnant.change().isEmpty();
      }
    }

    private void copy(LoggedChange change) throws IOException {
      if (isNeeded(change)) {
        copyFrom(change.kv().modRevision()).append(change);
      }
    }

    /// The file that is being written. It is created for its first change.
    private Copy copyFrom(long revision) throws IOException {
      if (copy.isPresent() && !copy.get().index.admits(revision)) {
        finishCopy();
      }
      if (copy.isEmpty()) {
        if (isFull) {
          throw new DiskFullException("there was no room before");
        }
        StateFile file = files.create();
        unfinished.add(file);
        copy = Optional.of(new Copy(file, revision));
      }
      return copy.get();
    }
  }

  /// A file that is being written.
  private final class Copy {
    private final StateFile file;
    private PageIndex index;
    private Optional<OpenPage> open = Optional.empty();
    private int count;

    Copy(StateFile file, long firstRevision) {
      this.file = file;
      this.index = new PageIndex(firstRevision, 16);
    }

    void append(LoggedChange change) throws IOException {
      if (open.isEmpty() || !open.get().hasRoomFor(change.kv())) {
        completePage();
        open = Optional.of(OpenPage.with(log.pageBytes(), change));
      }
      open.get().append(change);
    }

    /// The changes from this one up to the next page are lost.
    void appendLost(long revision, int sub) throws IOException {
      completePage();
      add(revision, sub, new Place(Place.append(file, Page.lost(revision, sub)).offset(), 0));
    }

    private void completePage() throws IOException {
      if (open.isPresent()) {
        OpenPage page = open.get();
        open = Optional.empty();
        add(page.firstRevision(), page.firstSub(), Place.append(file, page.page().content()));
      }
    }

    private void add(long revision, int sub, Place place) throws IOException {
      if (count == index.capacity()) {
        index = index.withCapacity(2 * count);
      }
      index.set(count, revision, sub);
      index.place(count, place);
      count++;
    }

    Segment finish() throws IOException {
      completePage();
      Place place = Place.append(file, index.encode(count));
      return log.storedSegment(index.range(0, count), new Stored(file.sync(), count, place));
    }
  }
}
