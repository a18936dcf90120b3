package io.quorate.runtime.replica;

import io.quorate.protocol.Content;
import java.util.Optional;

/// The time of a group ([Content.Clock]). It stands in the log, so it is the same on all replicas.
/// The leader measures how it goes on; without a leader it stands still.
public final class GroupClock {
  private static final long MILLIS_APART = 1000;
  private static final long NANOS_A_MILLI = 1_000_000;

  /// The time at the last entry that was applied.
  private long millis;

  /// The group's time when this node's last leadership term began, and this node's own.
  private long termMillis;

  private long termNanos;

  /// The time that this leader last put into the log.
  private long stampedMillis;

  /// Returns the group's time after this entry. A new leader may know less of it than the one
  /// before, so the entry may hold an earlier time.
  public long applied(Content.Clock clock) {
    restored(clock.millis());
    return millis;
  }

  /// The group's time according to a snapshot.
  void restored(long reached) {
    millis = Math.max(millis, reached);
  }

  long millis() {
    return millis;
  }

  public void leadershipBegins(long now) {
    termMillis = millis;
    termNanos = now;
    stampedMillis = millis;
  }

  /// The time that the leader has to put into the log before its next proposals, if a second has
  /// passed.
  public Optional<Content.Clock> stamp(long now) {
    long current = termMillis + (now - termNanos) / NANOS_A_MILLI;
    if (current - stampedMillis < MILLIS_APART) {
      return Optional.empty();
    }
    stampedMillis = current;
    return Optional.of(new Content.Clock(current));
  }
}
