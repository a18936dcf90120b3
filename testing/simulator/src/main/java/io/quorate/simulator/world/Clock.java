package io.quorate.simulator.world;

import io.quorate.simulator.event.EventQueue;
import java.util.ArrayList;
import java.util.List;

/// A machine's two clocks. The monotonic clock drives the node and may run fast or slow. The wall
/// clock may also jump. No port shows the wall clock to a node, so its jumps must change nothing;
/// they detect code that reads it by another way.
final class Clock {
  private static final long PER_MILLE = 1000;

  /// A period of constant rate.
  ///
  /// @param since world time when it began
  /// @param base the clock's own time then
  /// @param rate milliseconds of the clock per second
  private record RatePeriod(long since, long base, long rate) {
    long ownTime(long time) {
      return base + (time - since) * rate / PER_MILLE;
    }

    long time(long ownTime) {
      return since + (ownTime - base) * PER_MILLE / rate;
    }
  }

  private final EventQueue queue;
  private final List<RatePeriod> past = new ArrayList<>();
  private RatePeriod present = new RatePeriod(0, 0, PER_MILLE);
  private long skew;

  Clock(EventQueue queue) {
    this.queue = queue;
  }

  /// Nanoseconds of this clock since the simulation began.
  long monotonic() {
    return present.ownTime(queue.now());
  }

  /// The wall clock's time, in nanoseconds since 1970.
  long wall() {
    return monotonic() + skew;
  }

  /// Converts a duration on this clock to world time.
  long worldTime(long nanos) {
    return (nanos * PER_MILLE + present.rate - 1) / present.rate;
  }

  /// The world time at which this clock was behind its present time by this much.
  long before(long nanos) {
    long ownTime = monotonic() - nanos;
    RatePeriod then = present;
    for (int i = past.size() - 1; i >= 0 && then.base > ownTime; i--) {
      then = past.get(i);
    }
    return then.time(ownTime);
  }

  /// @param perMille milliseconds of this clock per second, from now on
  void setRate(int perMille) {
    past.add(present);
    present = new RatePeriod(queue.now(), monotonic(), perMille);
  }

  void jump(long nanos) {
    skew += nanos;
  }
}
