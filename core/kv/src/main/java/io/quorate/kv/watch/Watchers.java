package io.quorate.kv.watch;

import io.quorate.kv.Changes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// All watchers of one store.
///
/// Most watchers have received everything so far. They form one group, for which each change is
/// read once. A watcher leaves it when its client does not keep up, or starts behind it in the
/// past. It then reads the history in a group of its own, together with all that have the same
/// delay, until it catches up with the others:
///
/// ```
/// revision        1 2 3 4 5 6 7 8 9
/// current                         ^   w1 w2 w3 w4
/// catching up           ^             w5 w6
/// client not ready    ^               w7, which continues here
/// ```
///
/// So a slow client needs no memory for the events that it has not read, and nobody waits for it.
/// If a compaction overtakes it, its watchers end.
///
/// A revision may be too large to load it for all its watchers at once. They leave their group
/// until they have received it ([LargeRevision]).
///
/// If a damaged file has some changes, the watchers end that have not received them yet: which keys
/// they concern is unknown. A watcher that wants a lost replaced value ends, too. If the changes
/// can be fetched from another member, these watchers wait for that ([#resumeInterrupted]).
///
/// Not thread-safe. The caller passes the state of the store to [#advance], and repeats that while
/// changes are left. Requests of clients may come between these calls.
///
/// @param <E> an encoded event
public final class Watchers<E> {
  /// How many groups get old changes before the next new ones are delivered.
  private static final int GROUPS_MAX = 16;

  /// The revisions between two reports of positions. More watchers make a report take longer.
  private static final int REPORT_REVISIONS_MIN = 100;

  private static final int REPORT_REVISIONS_PER_WATCHER = 10;

  private final EventEncoder<E> encoder;
  private final Set<WatchStream<E>> streams = new LinkedHashSet<>();

  /// See [WatchStream#interrupt].
  private final Map<WatchStream<E>, Changes> interrupted = new LinkedHashMap<>();

  private final WatcherGroup<E> current;
  private final ArrayDeque<WatcherGroup<E>> catchingUp = new ArrayDeque<>();
  private final ArrayDeque<LargeRevision<E>> large = new ArrayDeque<>();
  private final WatchLimits limits;
  private final Consumer<Runnable> whenMemory;

  /// Watchers that join a group at the next [#advance].
  private final Set<Watcher<E>> resuming = new LinkedHashSet<>();

  /// The clients whose last reported position is compacted.
  private final Set<WatchStream<E>> unreported = new LinkedHashSet<>();

  private long reportedRevision;
  private long reportedCompaction = -1;

  /// @param revision the present revision of the store
  public Watchers(EventEncoder<E> encoder, long revision) {
    this(encoder, revision, WatchLimits.DEFAULT, Runnable::run);
  }

  /// @param revision the present revision of the store
  /// @param whenMemory runs an action when there is memory for a message of the maximum size. That
  ///   may be later, but not while another method of this object runs
  public Watchers(
      EventEncoder<E> encoder, long revision, WatchLimits limits, Consumer<Runnable> whenMemory) {
    this.encoder = encoder;
    this.limits = limits;
    this.whenMemory = whenMemory;
    this.reportedRevision = revision;
    this.current = new WatcherGroup<>(encoder, limits, revision);
  }

  /// The revision up to which all events have been sent to the clients that keep up.
  public long revision() {
    return current.position;
  }

  /// Whether there is no client.
  public boolean isEmpty() {
    return streams.isEmpty();
  }

  public WatchStream<E> open(WatchOutput<E> output) {
    WatchStream<E> stream = new WatchStream<>(output, interrupted);
    streams.add(stream);
    return stream;
  }

  /// Removes a client and its watchers. Its output is not called any more.
  public void close(WatchStream<E> stream) {
    streams.remove(stream);
    unreported.remove(stream);
    interrupted.remove(stream);
    stream.watchers.values().forEach(this::leave);
    stream.watchers.clear();
    stream.late.clear();
  }

  /// Removes all clients, whatever state they are in, and returns them. This object must not be
  /// used any more.
  public List<WatchOutput<E>> removeAll() {
    List<WatchOutput<E>> outputs = new ArrayList<>();
    for (WatchStream<E> stream : streams) {
      stream.watchers.clear();
      stream.late.clear();
      outputs.add(stream.output);
    }
    streams.clear();
    interrupted.clear();
    return outputs;
  }

  /// Adds a watcher. For a request that starts after the current revision, the caller must first
  /// have [advanced][#advance] to everything that the client may know.
  ///
  /// @param id not in use in this stream
  public void create(WatchStream<E> stream, long id, WatchRequest request) {
    long next = request.from() > 0 ? request.from() : current.position + 1;
    Watcher<E> watcher = new Watcher<>(stream, id, request, next);
    stream.watchers.put(id, watcher);
    stream.output.created(id, current.position);
    join(watcher);
  }

  /// Whether the client has received only a part of a revision. Until it has the rest, no watcher
  /// may be created, and none cancelled but the one that receives it.
  public boolean isDivided(WatchStream<E> stream) {
    return stream.divided != null;
  }

  /// Whether this watcher receives a revision in parts, of which more follow.
  public boolean isDivided(WatchStream<E> stream, long id) {
    return stream.divided != null && stream.divided.id == id;
  }

  /// Whether this id is in use.
  public boolean has(WatchStream<E> stream, long id) {
    return stream.watchers.containsKey(id);
  }

  /// Ends a watcher. Does nothing if there is none.
  public void cancel(WatchStream<E> stream, long id) {
    Watcher<E> watcher = stream.watchers.remove(id);
    if (watcher != null) {
      leave(watcher);
      stream.late.remove(watcher);
      stream.output.cancelled(id, current.position);
      release(watcher);
    }
  }

  /// Ends a watcher as if a compaction had overtaken it.
  public void endCompacted(WatchStream<E> stream, long id, long compactRevision) {
    Watcher<E> watcher = stream.watchers.get(id);
    if (watcher != null) {
      end(watcher, output -> output.compacted(id, compactRevision));
    }
  }

  private void leave(Watcher<E> watcher) {
    if (watcher.group != null) {
      watcher.group.remove(watcher);
    }
    if (watcher.large != null) {
      watcher.large.remove(watcher);
    }
    resuming.remove(watcher);
  }

  private void join(Watcher<E> watcher) {
    if (watcher.next > current.position) {
      current.add(watcher);
    } else {
      resuming.add(watcher);
    }
  }

  /// Continues with the watchers of a client that has become ready.
  public void resume(WatchStream<E> stream) {
    if (stream.divided == null) {
      stream.late.forEach(this::join);
      stream.late.clear();
    }
  }

  /// Continues with the watchers that had to wait because a value could not be read, unless that
  /// was in the same state of the store: then it still cannot be read.
  ///
  /// @return whether there are any
  @SuppressWarnings("ReferenceEquality") // each state is another object
  public boolean resumeInterrupted(Changes latest) {
    if (interrupted.isEmpty()) {
      return false;
    }
    List<WatchStream<E>> resumed =
        interrupted.entrySet().stream()
            .filter(each -> each.getValue() != latest)
            .map(Map.Entry::getKey)
            .toList();
    interrupted.keySet().removeAll(resumed);
    resumed.forEach(this::resume);
    return !resumed.isEmpty();
  }

  /// Whether [#advance] would take little time.
  ///
  /// @param changes as there
  public boolean isNearlyDone(Changes changes) {
    return resuming.isEmpty()
        && catchingUp.isEmpty()
        && large.isEmpty()
        && interrupted.isEmpty()
        && current.isNearlyDone(changes);
  }

  /// Delivers some changes.
  ///
  /// @param changes those of the store, not older than at the last call
  /// @return whether more are left
  public boolean advance(Changes changes) {
    boolean isMore = advance(current, changes);
    if (!resuming.isEmpty()) {
      long first = resuming.stream().mapToLong(watcher -> watcher.next).min().orElseThrow();
      WatcherGroup<E> group = new WatcherGroup<>(encoder, limits, first - 1);
      resuming.forEach(group::add);
      resuming.clear();
      catchingUp.add(group);
    }
    for (int left = Math.min(GROUPS_MAX, catchingUp.size()); left > 0; left--) {
      WatcherGroup<E> group = catchingUp.remove();
      isMore |= advance(group, changes);
      if (group.position >= current.position || group.isEmpty()) {
        group.moveTo(current);
      } else {
        catchingUp.add(group);
      }
    }
    return advanceLarge(changes) || isMore || !catchingUp.isEmpty();
  }

  private boolean advance(WatcherGroup<E> group, Changes latest) {
    Changes changes = group.source(latest);
    boolean isMore = group.advance(latest);
    List<Audience<E>> excess = group.takeExcess();
    if (excess.size() == 1) {
      List<Watcher<E>> watchers = excess.getFirst().watchers();
      LargeRevision<E> revision =
          new LargeRevision<>(
              encoder, limits, changes, group.position + 1, watchers.getFirst().request);
      watchers.forEach(watcher -> {
        if (watcher.isReady(0)) {
          group.remove(watcher);
          revision.add(watcher);
        } else {
          group.delay(watcher, group.position + 1);
        }
      });
      keep(revision);
    } else if (!excess.isEmpty()) {
      WatcherGroup<E> other = new WatcherGroup<>(encoder, limits, group.position, changes);
      excess.stream()
          .flatMap(audience -> audience.watchers().stream())
          .forEach(watcher -> {
            group.remove(watcher);
            other.add(watcher);
          });
      catchingUp.add(other);
    }
    return isMore;
  }

  // ---- large revisions

  /// Continues with some of those whose clients are ready.
  ///
  /// @return whether that may be possible again
  private boolean advanceLarge(Changes latest) {
    int begun = 0;
    for (int left = large.size(); left > 0 && begun < GROUPS_MAX; left--) {
      LargeRevision<E> next = large.remove();
      if (next.isReady()) {
        begun++;
        if (next.isDivisible()) {
          begun -= deliver(next) ? 0 : 1;
        } else {
          whenMemory.accept(() -> deliver(next));
        }
      } else {
        if (next.revision() < latest.compactRevision()) {
          next.watchers().stream()
              .filter(Watcher::isUndisturbed)
              .forEach(watcher ->
                  end(watcher, output -> output.compacted(watcher.id, latest.compactRevision())));
        }
        keep(next);
      }
    }
    return begun > 0;
  }

  private void keep(LargeRevision<E> revision) {
    if (!revision.isEmpty()) {
      large.add(revision);
    }
  }

  /// @return false if the watchers have to wait until some damage has been repaired
  private boolean deliver(LargeRevision<E> from) {
    if (from.isEmpty() || isEmpty()) {
      return true; // the clients have gone
    }
    LargeRevision.Delivery<E> delivery = from.load();
    LargeRevision<E> again = from.again(delivery);
    for (Watcher<E> watcher : from.watchers()) {
      if (watcher.large != from) {
        continue; // its client has ended with another watcher
      }
      if (watcher.isReady(delivery.bytes())) {
        deliver(watcher, from, delivery);
      } else {
        from.remove(watcher);
        again.add(watcher);
      }
    }
    keep(from);
    keep(again);
    return delivery.end() != LargeRevision.End.INTERRUPTED;
  }

  private void deliver(
      Watcher<E> watcher, LargeRevision<E> from, LargeRevision.Delivery<E> delivery) {
    long revision = from.revision();
    watcher.active = true;
    switch (delivery.end()) {
      case PART -> {
        watcher.stream.divided = watcher;
        watcher.stream.output.part(watcher.id, revision, delivery.events());
      }
      case COMPLETE -> {
        from.remove(watcher);
        watcher.next = revision + 1;
        watcher.stream.output.events(watcher.id, revision, delivery.events());
        join(watcher);
        release(watcher);
      }
      case TOO_LARGE -> end(watcher, output -> output.tooLarge(watcher.id, revision));
      case LOST -> end(watcher, output -> output.lost(watcher.id));
      case INTERRUPTED -> interrupt(watcher, from);
    }
  }

  /// The watcher begins again with this revision when some damage has been repaired. If its client
  /// has some parts already, it has to do that itself.
  private void interrupt(Watcher<E> watcher, LargeRevision<E> from) {
    WatchStream<E> stream = watcher.stream;
    if (stream.divided == watcher) {
      close(stream);
      stream.output.ended("quorate: a changed value cannot be read at present; try again");
    } else {
      from.remove(watcher);
      watcher.next = from.revision();
      stream.interrupt(watcher, from.changes());
    }
  }

  private void end(Watcher<E> watcher, Consumer<WatchOutput<E>> notice) {
    leave(watcher);
    watcher.stream.watchers.remove(watcher.id);
    notice.accept(watcher.stream.output);
    release(watcher);
  }

  /// Continues with the other watchers, if they wait for this one.
  private void release(Watcher<E> watcher) {
    if (watcher.stream.divided == watcher) {
      watcher.stream.divided = null;
      resume(watcher.stream);
    }
  }

  // ---- progress

  /// Tells the client how far its watchers are, unless one of them has not received everything.
  public void requestProgress(WatchStream<E> stream) {
    if (stream.watchers.values().stream().allMatch(this::isCurrent)) {
      stream.output.progress(current.position);
    }
  }

  /// Tells each watcher that wants it how far it is, unless it has received events since the last
  /// call, or its client does not keep up.
  public void reportProgress() {
    current
        .watchers()
        .forEach(watcher -> {
          boolean isQuiet = !watcher.active && isCurrent(watcher);
          if (watcher.request.progress() && isQuiet && watcher.isReady(0)) {
            watcher.stream.output.progress(watcher.id, current.position);
          }
          watcher.active = false;
        });
  }

  /// Reports the [positions][WatchOutput#position] after each compaction, and after many revisions.
  /// Otherwise a quiet watcher would seem to need changes that are long gone.
  public void reportPositionsIfDue(long compactRevision) {
    long interval = REPORT_REVISIONS_MIN + (long) REPORT_REVISIONS_PER_WATCHER * current.size();
    if (compactRevision != reportedCompaction || current.position - reportedRevision >= interval) {
      reportedCompaction = compactRevision;
      reportPositions();
    } else if (!unreported.isEmpty()) {
      unreported.stream()
          .filter(stream -> stream.late.isEmpty())
          .toList()
          .forEach(this::reportPosition);
    }
  }

  public void reportPositions() {
    reportedRevision = current.position;
    streams.forEach(this::reportPosition);
  }

  /// Reports the position of the client's slowest watcher, unless it is too old to be of use.
  public void reportPosition(WatchStream<E> stream) {
    long position =
        current.position - stream.watchers.values().stream().mapToLong(this::lagOf).max().orElse(0);
    if (position + 1 < reportedCompaction) {
      unreported.add(stream);
    } else {
      unreported.remove(stream);
      stream.output.position(position);
    }
  }

  /// The watchers that are behind.
  ///
  /// @param revisions how many they lack together, whether these concern their keys or not
  public record Backlog(long watchers, long revisions) {}

  /// Takes time for each watcher.
  public Backlog backlog() {
    long slow = 0;
    long revisions = 0;
    for (WatchStream<E> stream : streams) {
      for (Watcher<E> watcher : stream.watchers.values()) {
        if (watcher.group != current) {
          slow++;
          revisions += lagOf(watcher);
        }
      }
    }
    return new Backlog(slow, revisions);
  }

  /// A watcher that lacks so many revisions, whether these concern its keys or not.
  public record Lag(WatchOutput<?> output, WatchRequest request, long revisions) {}

  /// The watchers that are furthest behind. Takes time for each watcher.
  public List<Lag> lagging(int countMax) {
    return streams.stream()
        .flatMap(stream -> stream.watchers.values().stream())
        .filter(watcher -> lagOf(watcher) > 0)
        .sorted(Comparator.comparingLong(this::lagOf).reversed())
        .limit(countMax)
        .map(watcher -> new Lag(watcher.stream.output, watcher.request, lagOf(watcher)))
        .toList();
  }

  private long lagOf(Watcher<E> watcher) {
    long received = Math.max(watcher.next - 1, watcher.group == null ? 0 : watcher.group.position);
    return Math.max(0, current.position - received);
  }

  private boolean isCurrent(Watcher<E> watcher) {
    return watcher.group == current && watcher.next <= current.position + 1;
  }
}
