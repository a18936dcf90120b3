package io.quorate.simulator.fault;

import io.quorate.simulator.world.World;

/// A fault with its time.
///
/// @param atMicros when it begins, in microseconds since the simulation began
/// @param lastsMicros its duration in microseconds
public record ScheduledFault(long atMicros, long lastsMicros, Fault fault) {
  public ScheduledFault {
    if (atMicros < 0 || lastsMicros < 0) {
      throw new IllegalArgumentException(
          "a fault cannot begin at %d us and last %d us".formatted(atMicros, lastsMicros));
    }
  }

  /// Schedules it, unless all faults have ended by then.
  public void schedule(World world) {
    world.after(atMicros * 1000, () -> begin(world));
  }

  private void begin(World world) {
    if (!world.isHealed()) {
      world.announce(fault.toString());
      fault.begin(world);
      world.after(
          lastsMicros * 1000,
          () -> {
            if (!world.isHealed()) {
              fault.end(world);
            }
          });
    }
  }

  @Override
  public String toString() {
    return "at " + millis(atMicros) + " for " + millis(lastsMicros) + " " + fault;
  }

  private static String millis(long micros) {
    return micros / 1000 + "." + Long.toString(1000 + micros % 1000).substring(1) + " ms";
  }
}
