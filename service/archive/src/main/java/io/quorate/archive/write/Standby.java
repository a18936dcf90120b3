package io.quorate.archive.write;

import io.quorate.archive.format.Point;
import io.quorate.archive.format.Stamp;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/// Decides whether the archiver that has written the newest point is still active.
final class Standby {
  /// An archiver that is known to be active may stall for so many of its intervals.
  static final int INTERVALS_OF_TAKEOVER = 3;

  /// After a start, the other archiver is mostly the predecessor. Its next point may only be this
  /// late, or one interval, so that a restart makes no gap.
  private static final Duration LATENESS_AT_START_MAX = Duration.ofMinutes(1);

  private final Host host;
  private Stamp watched = Stamp.ZERO;
  private long watchedSinceNanos;
  private boolean hasRival;

  Standby(Host host) {
    this.host = host;
  }

  /// Whether another archiver has stored a point during the life of this one.
  boolean hasRival() {
    return hasRival;
  }

  void noteRival() {
    hasRival = true;
  }

  /// A fast clock does not shorten the wait, and a point from the future does not lengthen it.
  ///
  /// @param newest a point of another archiver
  boolean waitsFor(Point newest, Instant timeOfMember) {
    long nanos = host.environment().nanoTime();
    if (!newest.stamp().equals(watched)) {
      hasRival |= !watched.equals(Stamp.ZERO);
      watched = newest.stamp();
      watchedSinceNanos = nanos;
    }
    Duration interval = newest.source().interval();
    Duration limit =
        hasRival
            ? interval.multipliedBy(INTERVALS_OF_TAKEOVER)
            : interval.plus(Collections.min(List.of(interval, LATENESS_AT_START_MAX)));
    Instant now = Collections.min(List.of(host.now(), timeOfMember));
    return !now.isAfter(newest.time().plus(limit)) && nanos - watchedSinceNanos <= limit.toNanos();
  }
}
