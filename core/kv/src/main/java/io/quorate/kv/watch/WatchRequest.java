package io.quorate.kv.watch;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Change;

/// What a watcher wants to see.
///
/// @param rangeEnd the exclusive end of the range: empty for `key` alone, one zero byte for all
///   keys from `key` on
/// @param from the revision of the first change; 0 for the first one after the current revision
/// @param previous whether events contain the replaced values
/// @param puts whether puts are delivered
/// @param deletions whether deletions are delivered
/// @param progress whether the watcher gets the present revision while there are no events
/// @param parts whether the client accepts the events of one revision in several messages
public record WatchRequest(
    Bytes key,
    Bytes rangeEnd,
    long from,
    boolean previous,
    boolean puts,
    boolean deletions,
    boolean progress,
    boolean parts) {

  /// Watches everything that happens to the keys in a range.
  public WatchRequest(Bytes key, Bytes rangeEnd, long from) {
    this(key, rangeEnd, from, false, true, true, false, false);
  }

  /// The same from another revision on.
  public WatchRequest withFrom(long revision) {
    return new WatchRequest(key, rangeEnd, revision, previous, puts, deletions, progress, parts);
  }

  /// The exclusive end of the range, empty if there is none. Not for a single key.
  Bytes end() {
    return rangeEnd.length() == 1 && rangeEnd.at(0) == 0 ? Bytes.EMPTY : rangeEnd;
  }

  boolean wants(Change change) {
    return change.kv().isDeletion() ? deletions : puts;
  }

  boolean includes(Bytes changed) {
    if (rangeEnd.isEmpty()) {
      return changed.equals(key);
    }
    return changed.compareTo(key) >= 0 && (end().isEmpty() || changed.compareTo(end()) < 0);
  }
}
