package io.quorate.kv.watch;

import io.quorate.kv.Change;
import java.util.ArrayList;
import java.util.List;

/// Watchers of the same keys that want the same events. These are collected once for all of them:
/// one revision can delete a million keys that a thousand clients watch.
final class Audience<E> {
  /// That of one of the watchers. The others differ in where they begin.
  private final WatchRequest request;

  private final List<Watcher<E>> watchers = new ArrayList<>(1);

  /// The events of the current delivery, and about how much memory they take.
  private List<E> events = List.of();

  private long bytes;

  private long firstRevision;

  // The last revision of the events, and what was collected before it.
  private long lastRevision;
  private int eventsBefore;
  private long bytesBefore;

  Audience(WatchRequest request) {
    this.request = request;
  }

  /// Whether the request wants the same events, if it is for the same keys.
  boolean isFor(WatchRequest other) {
    return request.previous() == other.previous()
        && request.puts() == other.puts()
        && request.deletions() == other.deletions()
        && request.parts() == other.parts();
  }

  boolean wantsPrevious() {
    return request.previous();
  }

  boolean wants(Change change) {
    return request.wants(change);
  }

  // ---- members

  boolean isEmpty() {
    return watchers.isEmpty();
  }

  void add(Watcher<E> watcher) {
    watcher.audience = this;
    watcher.slot = watchers.size();
    watchers.add(watcher);
  }

  /// The last one takes the free place.
  void remove(Watcher<E> watcher) {
    watcher.audience = null;
    Watcher<E> last = watchers.removeLast();
    if (last != watcher) {
      watchers.set(watcher.slot, last);
      last.slot = watcher.slot;
    }
  }

  List<Watcher<E>> watchers() {
    return List.copyOf(watchers);
  }

  // ---- events

  boolean hasEvents() {
    return !events.isEmpty();
  }

  void add(E event, long revision, long footprint) {
    if (events.isEmpty()) {
      events = new ArrayList<>();
      firstRevision = revision;
    }
    if (revision != lastRevision) {
      lastRevision = revision;
      eventsBefore = events.size();
      bytesBefore = bytes;
    }
    events.add(event);
    bytes += footprint;
  }

  /// Forgets the events of a revision, if it is the last one.
  void drop(long revision) {
    if (revision == lastRevision && !events.isEmpty()) {
      events.subList(eventsBefore, events.size()).clear();
      bytes = bytesBefore;
    }
  }

  /// The revision of the first collected event.
  long firstRevision() {
    return firstRevision;
  }

  /// About how much memory the collected events take.
  long bytes() {
    return bytes;
  }

  /// Returns the collected events, and begins to collect new ones.
  List<E> takeEvents() {
    List<E> taken = events;
    events = List.of();
    bytes = 0;
    lastRevision = 0;
    return taken;
  }
}
