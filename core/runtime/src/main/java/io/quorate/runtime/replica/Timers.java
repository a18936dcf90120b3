package io.quorate.runtime.replica;

import io.quorate.protocol.Timer;
import io.quorate.runtime.peer.NodeHeartbeats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;

/// The timers of one replica. A follower arms one again with every message of its leader.
public final class Timers {
  private static final long NEVER = Long.MAX_VALUE;

  private static final class Alarm {
    final Timer timer;

    /// [#NEVER] if the timer is not armed.
    long deadline = NEVER;

    Alarm(Timer timer) {
      this.timer = timer;
    }
  }

  private final RandomGenerator random;
  private final Map<Timer, Alarm> alarms = new EnumMap<>(Timer.class);

  /// The earliest of the deadlines. It is read more often than the deadlines change.
  private long earliest = NEVER;

  public Timers(RandomGenerator random) {
    this.random = random;
    for (Timer timer : Timer.values()) {
      alarms.put(timer, new Alarm(timer));
    }
  }

  void arm(Timer timer, long now, Duration atLeast, Duration atMost) {
    long shortest = atLeast.toNanos();
    long spread = atMost.toNanos() - shortest;
    set(timer, now + shortest + (spread == 0 ? 0 : random.nextLong(spread + 1)));
  }

  /// Arms a timer for the multiple of `period` that is nearest to one period from now. The timers
  /// of all groups then expire in the same run of the node, and their messages share a frame.
  void armInStep(Timer timer, long now, Duration period) {
    set(timer, NodeHeartbeats.nextTick(now, period.toNanos()));
  }

  void disarm(Timer timer) {
    set(timer, NEVER);
  }

  /// Disarms and returns those that have run out.
  List<Timer> expired(long now) {
    if (earliest > now) {
      return List.of();
    }
    List<Timer> expired = new ArrayList<>();
    for (Alarm alarm : alarms.values()) {
      if (alarm.deadline <= now) {
        expired.add(alarm.timer);
      }
    }
    expired.forEach(this::disarm);
    return Collections.unmodifiableList(expired);
  }

  /// Whether a timer was due before this time, and is still armed.
  boolean wasDueBefore(Timer timer, long time) {
    return earliest < time && Objects.requireNonNull(alarms.get(timer)).deadline < time;
  }

  /// When the next one runs out; [Long#MAX_VALUE] if none is armed.
  long earliest() {
    return earliest;
  }

  private void set(Timer timer, long deadline) {
    Objects.requireNonNull(alarms.get(timer)).deadline = deadline;
    earliest = NEVER;
    for (Alarm alarm : alarms.values()) {
      earliest = Math.min(earliest, alarm.deadline);
    }
  }
}
