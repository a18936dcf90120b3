package io.quorate.simulator.scaling;

import io.quorate.simulator.event.NetworkConditions;
import java.time.Duration;

/// The time that each operation takes, in nanoseconds. It limits the throughput of simulated
/// clusters.
///
/// With a thousand clients, a put takes roughly 30 us of processor time on each of three real
/// nodes. Nearly all of it is the put's own cost, because a hundred puts share their messages, runs
/// and syncs (docs/internals/profile.md). The costs of a run and of a message alone were not
/// measured. The defaults are 20 us for system calls, and 5 us for encoding or decoding and a step
/// of the protocol.
///
/// @param runNanos processor time of a run of a node
/// @param messageNanos processor time of a message that is sent or received
/// @param commandNanos processor time of a command that is applied
/// @param syncNanos mean duration of a disk sync, which covers all waiting records; each takes half
///   to one and a half times as long
/// @param oneWayNanos mean delay of a message between nodes, with the same variation
public record CostModel(
    long runNanos, long messageNanos, long commandNanos, long syncNanos, long oneWayNanos) {
  private static final Duration ONE_WAY_MAX = Duration.ofMillis(100);

  public static final CostModel DEFAULT = new CostModel(20_000, 5_000, 30_000, 1_000_000, 250_000);

  public CostModel {
    if (runNanos < 1 || messageNanos < 1 || commandNanos < 1 || syncNanos < 1) {
      throw new IllegalArgumentException(
          "every operation must take time, not %d, %d, %d, %d"
              .formatted(runNanos, messageNanos, commandNanos, syncNanos));
    }
    if (oneWayNanos < 1 || oneWayNanos > ONE_WAY_MAX.toNanos()) {
      throw new IllegalArgumentException(
          "the delay of a message must be more than 0 and at most %s, not %s"
              .formatted(ONE_WAY_MAX, Duration.ofNanos(oneWayNanos)));
    }
  }

  /// A copy with another mean delay of messages.
  public CostModel withOneWay(Duration oneWay) {
    return new CostModel(runNanos, messageNanos, commandNanos, syncNanos, oneWay.toNanos());
  }

  /// Messages arrive in order; each takes half to one and a half times the mean delay.
  NetworkConditions network() {
    int meanMicros = Math.toIntExact(oneWayNanos / 1000);
    return NetworkConditions.lossless(meanMicros / 2, meanMicros * 3 / 2, true);
  }

  /// The processor time of a run with this number of messages and applied commands.
  long ofRun(long messages, long commands) {
    return runNanos + messages * messageNanos + commands * commandNanos;
  }
}
