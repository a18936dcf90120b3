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
import org.jspecify.annotations.Nullable;

/// A revision that is too large for a usual delivery, such as the deletion of many keys, for
/// watchers of one [Audience] that have received equally much of it.
///
/// Clients that accept it get it in parts, each when they have read the last one. The others need
/// it in one message: they would continue after it if the connection broke between two.
///
/// The state of the store in which the revision was found is kept, so no compaction removes the
/// rest of it.
final class LargeRevision<E> {
  private final EventEncoder<E> encoder;
  private final WatchLimits limits;
  private final Changes changes;
  private final WatchRequest request;
  private final long revision;
  private final Set<Watcher<E>> watchers = new LinkedHashSet<>();

  /// The number of changes before the next one that the watchers want.
  private int passed;

  /// The next change that the watchers want, null at the end, and what follows it. Known since the
  /// first delivery.
  private @Nullable Change next;

  private @Nullable Iterator<Change> rest;

  /// The size of the next delivery, as far as it is known.
  private final long neededBytes;

  /// @param request that of the watchers
  LargeRevision(
      EventEncoder<E> encoder,
      WatchLimits limits,
      Changes changes,
      long revision,
      WatchRequest request) {
    this(encoder, limits, changes, revision, request, 0, 0);
  }

  private LargeRevision(
      EventEncoder<E> encoder,
      WatchLimits limits,
      Changes changes,
      long revision,
      WatchRequest request,
      int passed,
      long neededBytes) {
    this.encoder = encoder;
    this.limits = limits;
    this.changes = changes;
    this.revision = revision;
    this.request = request;
    this.passed = passed;
    this.neededBytes = neededBytes;
  }

  Changes changes() {
    return changes;
  }

  long revision() {
    return revision;
  }

  /// Whether the clients accept parts.
  boolean isDivisible() {
    return request.parts();
  }

  // ---- watchers

  void add(Watcher<E> watcher) {
    watcher.large = this;
    watchers.add(watcher);
  }

  void remove(Watcher<E> watcher) {
    watcher.large = null;
    watchers.remove(watcher);
  }

  List<Watcher<E>> watchers() {
    return List.copyOf(watchers);
  }

  boolean isEmpty() {
    return watchers.isEmpty();
  }

  /// Whether a client can receive the next delivery.
  boolean isReady() {
    return watchers.stream().anyMatch(watcher -> watcher.isReady(neededBytes));
  }

  // ---- deliveries

  /// Why a delivery ends where it does.
  enum End {
    /// More events follow in the next one.
    PART,
    /// The revision is complete.
    COMPLETE,
    /// It would take too much memory.
    TOO_LARGE,
    /// The next events cannot be read.
    LOST,
    /// The next events can be read when some damage has been repaired.
    INTERRUPTED
  }

  /// @param first the number of changes before it
  /// @param bytes about how much memory it takes
  record Delivery<E>(int first, List<E> events, long bytes, End end) {}

  /// Loads the next events. All watchers must get them, or [leave][#remove].
  Delivery<E> load() {
    int first = passed;
    List<E> events = new ArrayList<>();
    long bytes = 0;
    long bytesMax = isDivisible() ? limits.partBytes() : limits.messageBytesMax();
    try {
      Iterator<Change> following = rest;
      if (following == null) {
        following = changes.from(revision);
        for (int i = 0; i < passed; i++) {
          following.next();
        }
        findNext(following);
        rest = following;
      }
      while (next != null && bytes < bytesMax) {
        KeyValue replaced = request.previous() ? next.replaced() : null;
        events.add(encoder.encode(next.kv(), replaced));
        bytes += Change.footprint(next.kv(), replaced);
        passed++;
        findNext(following);
      }
    } catch (LostValueException _) {
      return new Delivery<>(first, List.of(), 0, End.LOST);
    } catch (UnavailableValueException _) {
      return new Delivery<>(first, List.of(), 0, End.INTERRUPTED);
    }
    if (next == null) {
      return new Delivery<>(first, events, bytes, End.COMPLETE);
    }
    return isDivisible()
        ? new Delivery<>(first, events, bytes, End.PART)
        : new Delivery<>(first, List.of(), 0, End.TOO_LARGE);
  }

  private void findNext(Iterator<Change> following) {
    next = null;
    while (next == null && following.hasNext()) {
      Change change = following.next();
      if (change.revision() != revision) {
        return;
      }
      if (request.wants(change) && request.includes(change.kv().key())) {
        next = change;
      } else {
        passed++;
      }
    }
  }

  /// Returns the same revision from this delivery on, for watchers that were not ready for it.
  LargeRevision<E> again(Delivery<E> delivery) {
    return new LargeRevision<>(
        encoder, limits, changes, revision, request, delivery.first, delivery.bytes);
  }
}
