package io.quorate.bench.compare;

import java.time.Duration;
import java.util.function.Supplier;

/// What servers still do after their last answer, such as writing a snapshot. It belongs to their
/// round, and would slow down the next one, which is that of the other side.
final class BackgroundWork {
  /// Idle servers take less than this part of a processor together.
  private static final int IDLE_DIVISOR = 5;

  static final int INTERVALS_MAX = 40;

  private BackgroundWork() {}

  /// Waits until the servers are idle for an interval, but no longer than [#INTERVALS_MAX] of them.
  ///
  /// @param processorTime of all servers since their start
  /// @return their processor time when the work had ended
  static Duration await(Supplier<Duration> processorTime, Duration interval)
      throws InterruptedException {
    Duration before = processorTime.get();
    for (int i = 0; i < INTERVALS_MAX; i++) {
      Thread.sleep(interval); // other processes do not tell when they are idle
      Duration after = processorTime.get();
      if (after.minus(before).compareTo(interval.dividedBy(IDLE_DIVISOR)) < 0) {
        break;
      }
      before = after;
    }
    return before;
  }
}
