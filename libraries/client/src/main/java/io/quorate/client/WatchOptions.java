package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// Where a watch begins, and what it returns.
///
/// @param revision the revision of the first changes; 0 for those after the start of the watch
/// @param previous whether events contain what a key had before
@API(status = STABLE)
public record WatchOptions(long revision, boolean previous) {
  /// All changes after the start of the watch.
  public static final WatchOptions DEFAULT = new WatchOptions(0, false);

  /// @throws IllegalArgumentException if the revision is negative
  public WatchOptions {
    if (revision < 0) {
      throw new IllegalArgumentException("revision " + revision + " is negative");
    }
  }

  /// Begins with this revision. To follow a read without a gap, use [Found#revision] plus 1.
  public WatchOptions fromRevision(long first) {
    return new WatchOptions(first, previous);
  }

  /// Adds to each event what the key had before, unless that is compacted.
  public WatchOptions withPrevious() {
    return new WatchOptions(revision, true);
  }
}
