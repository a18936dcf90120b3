package io.quorate.kv.watch;

import io.quorate.kv.Change;
import io.quorate.kv.Changes;
import io.quorate.kv.KeyValue;
import io.quorate.kv.LostValueException;
import io.quorate.kv.UnavailableValueException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Watchers that have received all changes up to the same revision. Each change is read once for
/// all of them.
final class WatcherGroup<E> {
  /// Limits of one delivery. They apply between two revisions.
  private static final int CHANGES_MAX = 1000;

  private static final long BYTES_MAX = 1 << 16;

  /// What each further receiver of an event takes.
  private static final long REFERENCE_BYTES = 8;

  /// About a hundred events with short values.
  private static final long FEW_BYTES = 1 << 16;

  private final EventEncoder<E> encoder;
  private final WatchLimits limits;
  private final RangeIndex<E> index = new RangeIndex<>();

  /// Watchers whose first revision is still to come, by that revision.
  private final TreeMap<Long, Set<Watcher<E>>> ahead = new TreeMap<>();

  private int size;

  /// How many of the watchers want replaced values.
  private int previousSize;

  /// The state of the store in which others of this group have received a large revision; null if
  /// there were none. It is read first, so no compaction overtakes this group meanwhile.
  private @Nullable Changes kept;

  /// The revision up to which all watchers have received everything.
  long position;

  // The state of the current delivery.
  private final List<Audience<E>> receivers = new ArrayList<>();

  /// Those that need a lost value. Their watchers end with this delivery.
  private final Set<Audience<E>> ending = new LinkedHashSet<>();

  /// Those that need a value which cannot be read at present. Their watchers leave the group.
  private final Set<Audience<E>> interrupted = new LinkedHashSet<>();

  private @Nullable E plain;
  private @Nullable E withPrevious;
  private @Nullable KeyValue replaced;
  private boolean isReplacedRead;

  /// What was loaded or read for this delivery, and what the events of its last revision take.
  private long loadedBytes;

  private long revisionBytes;

  /// See [#takeExcess].
  private List<Audience<E>> excess = List.of();

  WatcherGroup(EventEncoder<E> encoder, WatchLimits limits, long position) {
    this.encoder = encoder;
    this.limits = limits;
    this.position = position;
  }

  /// A group for watchers that have left another one because of a large revision.
  ///
  /// @param kept contains this revision
  WatcherGroup(EventEncoder<E> encoder, WatchLimits limits, long position, Changes kept) {
    this(encoder, limits, position);
    this.kept = kept;
  }

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  void add(Watcher<E> watcher) {
    watcher.group = this;
    if (watcher.next > position + 1) {
      ahead.computeIfAbsent(watcher.next, _ -> new LinkedHashSet<>()).add(watcher);
    } else {
      index.add(watcher);
    }
    size++;
    previousSize += watcher.request.previous() ? 1 : 0;
  }

  void remove(Watcher<E> watcher) {
    watcher.group = null;
    if (watcher.audience == null) {
      ahead.computeIfPresent(
          watcher.next,
          (_, same) -> {
            same.remove(watcher);
            return same.isEmpty() ? null : same;
          });
    } else {
      index.remove(watcher);
    }
    size--;
    previousSize -= watcher.request.previous() ? 1 : 0;
  }

  List<Watcher<E>> watchers() {
    List<Watcher<E>> all = new ArrayList<>(size);
    index.visitAll(audience -> all.addAll(audience.watchers()));
    ahead.values().forEach(all::addAll);
    return all;
  }

  /// Moves all watchers to a group that has not advanced further than this one.
  void moveTo(WatcherGroup<E> other) {
    for (Watcher<E> watcher : watchers()) {
      remove(watcher);
      watcher.next = Math.max(watcher.next, position + 1);
      other.add(watcher);
    }
  }

  /// Whether few events are left, even if every watcher wants all of them.
  boolean isNearlyDone(Changes changes) {
    if (position + 1 < changes.compactRevision() || !changes.isInMemory(position + 1)) {
      return false;
    }
    try {
      Iterator<Change> following = changes.from(position + 1);
      long bytes = 0;
      while (following.hasNext() && bytes <= FEW_BYTES) {
        Change change = following.next();
        bytes += size * Change.footprint(change.kv(), null);
        if (previousSize > 0) {
          if (!change.isReplacedInMemory()) {
            return false;
          }
          bytes += previousSize * Change.footprint(change.kv(), change.replaced());
        }
      }
      return bytes <= FEW_BYTES;
    } catch (LostValueException | UnavailableValueException _) {
      return false;
    }
  }

  /// Delivers some changes.
  ///
  /// @return whether more are left
  boolean advance(Changes latest) {
    if (position >= latest.revision()) {
      return false;
    }
    Changes changes = source(latest);
    endCompacted(changes.compactRevision());
    if (isEmpty()) {
      position = latest.revision();
      return false;
    }
    while (!ahead.isEmpty() && ahead.firstKey() <= position + 1) {
      ahead.pollFirstEntry().getValue().forEach(index::add);
    }
    long last = ahead.isEmpty() ? Long.MAX_VALUE : ahead.firstKey() - 1; // then more join
    long before = position;
    try {
      position = collect(changes, last);
    } catch (LostValueException _) {
      index.visitAll(ending::add); // which keys have changed there is unknown
      position = Math.min(last, changes.revision());
    } catch (UnavailableValueException _) {
      index.visitAll(interrupted::add);
      position = Math.min(last, changes.revision());
    }
    ending.forEach(audience ->
        audience
            .watchers()
            .forEach(watcher -> end(watcher, before, output -> output.lost(watcher.id))));
    ending.clear();
    interrupted.forEach(
        audience -> audience.watchers().forEach(watcher -> interrupt(watcher, before, changes)));
    interrupted.clear();
    for (Audience<E> audience : receivers) {
      long bytes = audience.bytes();
      List<E> events = audience.takeEvents();
      if (!events.isEmpty()) {
        long first = audience.firstRevision();
        audience.watchers().forEach(watcher -> deliver(watcher, events, bytes, first));
      }
    }
    receivers.clear();
    return position < latest.revision();
  }

  /// The state to read from.
  Changes source(Changes latest) {
    if (kept != null && position >= kept.revision()) {
      kept = null;
    }
    return kept == null ? latest : kept;
  }

  /// Collects the events of some changes.
  ///
  /// @param last the last revision to collect
  /// @return the revision up to which they are complete
  private long collect(Changes changes, long last) {
    Iterator<Change> rest = changes.from(position + 1);
    long collected = position;
    int count = 0;
    loadedBytes = 0;
    while (rest.hasNext()) {
      Change change = rest.next();
      if (change.revision() > last) {
        return last;
      }
      if (change.revision() > collected) {
        if (count >= CHANGES_MAX || loadedBytes >= BYTES_MAX) {
          return collected;
        }
        revisionBytes = 0;
      } else if (revisionBytes >= limits.partBytes()) {
        return withoutLarge(collected);
      }
      collected = change.revision();
      count++;
      loadedBytes += Change.footprint(change.kv(), null);
      offer(change);
    }
    return changes.revision();
  }

  /// Forgets the events of a large revision. If it is the next one, some of those that it is for
  /// have to leave.
  private long withoutLarge(long revision) {
    receivers.forEach(audience -> audience.drop(revision));
    if (revision == position + 1) {
      excess = List.copyOf(receivers.subList(receivers.size() / 2, receivers.size()));
    }
    return revision - 1;
  }

  /// Those for whom the next revision has too many events to collect them at the same time as those
  /// for the others: half of its receivers, or a single one. They have to leave this group.
  List<Audience<E>> takeExcess() {
    if (excess.isEmpty()) {
      return excess;
    }
    List<Audience<E>> taken =
        excess.stream().filter(audience -> !audience.watchers().isEmpty()).toList();
    excess = List.of();
    return taken;
  }

  /// @param first the revision of the first event. If the client is not ready, it continues there
  private void deliver(Watcher<E> watcher, List<E> events, long bytes, long first) {
    if (watcher.isReady(bytes)) {
      watcher.active = true;
      watcher.stream.output.events(watcher.id, position, events);
    } else {
      delay(watcher, first);
    }
  }

  /// Lets a watcher wait until its client is ready.
  ///
  /// @param next the revision with which it continues
  void delay(Watcher<E> watcher, long next) {
    remove(watcher);
    watcher.next = Math.max(watcher.next, next);
    watcher.stream.late.add(watcher);
  }

  /// The watcher continues after this revision when some damage has been repaired.
  private void interrupt(Watcher<E> watcher, long before, Changes changes) {
    delay(watcher, before + 1);
    watcher.stream.interrupt(watcher, changes);
  }

  private void offer(Change change) {
    index.visit(
        change.kv().key(),
        audience -> {
          if (audience.wants(change)
              && !ending.contains(audience)
              && !interrupted.contains(audience)) {
            offer(change, audience);
          }
        });
    plain = null;
    withPrevious = null;
    replaced = null;
    isReplacedRead = false;
  }

  private void offer(Change change, Audience<E> audience) {
    try {
      KeyValue previous = audience.wantsPrevious() ? replaced(change) : null;
      E event = previous == null ? plain(change) : withPrevious(change, previous);
      if (!audience.hasEvents()) {
        receivers.add(audience);
      }
      audience.add(event, change.revision(), Change.footprint(change.kv(), previous));
      revisionBytes += REFERENCE_BYTES;
    } catch (LostValueException _) {
      ending.add(audience);
    } catch (UnavailableValueException _) {
      interrupted.add(audience);
    }
  }

  private @Nullable KeyValue replaced(Change change) {
    if (!isReplacedRead) {
      replaced = change.replaced();
      isReplacedRead = true;
      loadedBytes += replaced == null ? 0 : Change.footprint(replaced, null);
    }
    return replaced;
  }

  private E plain(Change change) {
    E known = plain;
    if (known == null) {
      known = encoder.encode(change.kv(), null);
      plain = known;
      revisionBytes += Change.footprint(change.kv(), null);
    }
    return known;
  }

  private E withPrevious(Change change, KeyValue previous) {
    E known = withPrevious;
    if (known == null) {
      known = encoder.encode(change.kv(), previous);
      withPrevious = known;
      revisionBytes += Change.footprint(change.kv(), previous);
    }
    return known;
  }

  /// Ends the watchers that have missed changes which are compacted now.
  private void endCompacted(long compactRevision) {
    if (position + 1 >= compactRevision) {
      return;
    }
    for (Watcher<E> watcher : watchers()) {
      if (Math.max(watcher.next, position + 1) < compactRevision) {
        end(watcher, position, output -> output.compacted(watcher.id, compactRevision));
      }
    }
    position = compactRevision - 1;
  }

  /// Ends a watcher, unless its client waits for the rest of a revision. Then it ends later.
  ///
  /// @param before the revision up to which it has received everything
  private void end(Watcher<E> watcher, long before, Consumer<WatchOutput<E>> notice) {
    if (watcher.isUndisturbed()) {
      remove(watcher);
      watcher.stream.watchers.remove(watcher.id);
      notice.accept(watcher.stream.output);
    } else {
      delay(watcher, before + 1);
    }
  }
}
