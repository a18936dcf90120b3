package io.quorate.simulator.world;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PauseTest {
  private static final Duration SOON = Duration.ofSeconds(3);
  private static final long LONG_NANOS = Duration.ofSeconds(60).toNanos();

  @Test
  void healing_ends_pauses_and_disk_stalls() {
    World world = new World(1, 3, Settings.TIGHT, false, List.of());
    world.start();
    world.await("all have applied everything", SOON, world::isConverged);
    for (Machine machine : world.machines()) {
      machine.pace().pause(LONG_NANOS);
      machine.pace().stallDisk(LONG_NANOS);
    }
    world.machine(1).kill();
    world.advance(SOON);
    world.heal();
    world.await("all have applied everything", SOON, world::isConverged);
  }

  @Test
  void healing_cancels_a_planned_power_loss() {
    World world = new World(1, 3, Settings.TIGHT, false, List.of());
    world.start();
    world.await("all have applied everything", SOON, world::isConverged);
    for (Machine machine : world.machines()) {
      machine.pace().stallDisk(LONG_NANOS);
      machine.faults().losePowerInNextWrite();
    }
    world.machine(1).kill();
    world.advance(SOON);
    world.heal();
    world.await("all have applied everything", SOON, world::isConverged);
  }
}
