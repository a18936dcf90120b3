package io.quorate.server.keyspace.space;

import io.quorate.server.flags.AutoCompaction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.OptionalLong;

/// Decides up to which revision the leader of a keyspace compacts the history, in the same rhythm
/// as etcd.
public final class AutoCompactor {
  private static final Duration HOUR = Duration.ofHours(1);

  /// How often the current revision is noted within the shorter of the period and an hour.
  private static final int SAMPLES = 10;

  private static final Duration CHECK_OF_REVISIONS = Duration.ofMinutes(5);

  private final AutoCompaction rule;

  /// The revisions of the last period, one for each interval.
  private final ArrayDeque<Long> samples = new ArrayDeque<>();

  private final Duration interval;
  private final long samplesMax;
  private long lastSample;
  private long samplesSinceCompaction;
  private long lastCompacted;

  /// @param now monotonic time in nanoseconds
  public AutoCompactor(AutoCompaction rule, long now) {
    this.rule = rule;
    this.lastSample = now;
    switch (rule) {
      case AutoCompaction.Periodic(var period) -> {
        Duration rhythm = period.compareTo(HOUR) < 0 ? period : HOUR;
        interval = rhythm.dividedBy(SAMPLES);
        samplesMax = period.dividedBy(interval);
      }
      case AutoCompaction.Revisions _, AutoCompaction.Off _ -> {
        interval = CHECK_OF_REVISIONS;
        samplesMax = 1;
      }
    }
  }

  /// To be called regularly by the leader and the others.
  ///
  /// @param revision the current revision
  /// @return the revision to compact at, if the time has come
  public OptionalLong due(long now, long revision) {
    if (now - lastSample < interval.toNanos()) {
      return OptionalLong.empty();
    }
    lastSample = now;
    long target =
        switch (rule) {
          case AutoCompaction.Off _ -> 0;
          case AutoCompaction.Revisions(var count) -> revision - count;
          case AutoCompaction.Periodic _ -> periodAgo(revision);
        };
    if (target <= lastCompacted) {
      return OptionalLong.empty();
    }
    lastCompacted = target;
    return OptionalLong.of(target);
  }

  /// Returns 0 during the first period, and between the compactions.
  private long periodAgo(long revision) {
    samples.add(revision);
    samplesSinceCompaction++;
    if (samples.size() <= samplesMax) {
      return 0;
    }
    long oldest = samples.remove();
    if (samplesSinceCompaction < SAMPLES) {
      return 0;
    }
    samplesSinceCompaction = 0;
    return oldest;
  }
}
