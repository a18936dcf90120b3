package io.quorate.kv.watch;

import org.jspecify.annotations.Nullable;

/// One watcher of a client. It is in a group, or it receives a large revision, or it waits.
final class Watcher<E> {
  final WatchStream<E> stream;
  final long id;
  final WatchRequest request;

  /// The revision of the first change that it has not received yet.
  long next;

  /// Those with whom it shares its events, and its place among them; null while there are none for
  /// it.
  @Nullable Audience<E> audience;

  int slot;

  /// The group that delivers its events; null while it is in none.
  @Nullable WatcherGroup<E> group;

  /// The revision that it receives on its own, as it is too large for a group; null if there is
  /// none.
  @Nullable LargeRevision<E> large;

  /// Whether it has received events since the last progress report.
  boolean active;

  Watcher(WatchStream<E> stream, long id, WatchRequest request, long next) {
    this.stream = stream;
    this.id = id;
    this.request = request;
    this.next = next;
  }

  /// Whether its client can receive events of about this size.
  boolean isReady(long bytes) {
    return isUndisturbed() && stream.output.isReady(bytes);
  }

  /// Whether its client has not received a part of a revision for another watcher.
  boolean isUndisturbed() {
    return stream.divided == null || stream.divided == this;
  }
}
