package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class BackgroundWorkTest {
  private static final int TASKS = 10;
  private static final int OPERATIONS = 20;

  private final StringBuilder operations = new StringBuilder();

  @Test
  void tasks_take_turns_except_while_one_holds_the_lock_of_the_snapshots() throws IOException {
    World world = new World(1, 1, Settings.TIGHT, false, List.of());
    world.start();
    Machine machine = world.machine(1);
    BackgroundWork work = new BackgroundWork(machine, new MemoryDisk(), new SplittableRandom(1));
    SnapshotStore snapshots = work.openSnapshots();
    work.attach(machine.node().orElseThrow());
    for (int i = 0; i < TASKS; i++) {
      char name = (char) ('0' + i);
      work.run(() -> operate(work, name), _ -> {});
    }
    world.advance(Duration.ofSeconds(10));
    assertThat(operations).hasSize(TASKS * OPERATIONS).doesNotMatch("((.)\\2{19})*");

    for (int i = 0; i < TASKS; i++) {
      operations.setLength(0);
      work.run(
          () -> {
            synchronized (snapshots) {
              return operate(work, 'L');
            }
          },
          _ -> {});
      work.run(() -> operate(work, 'f'), _ -> {});
      world.advance(Duration.ofSeconds(10));
      assertThat(operations).hasSize(2 * OPERATIONS).contains("L".repeat(OPERATIONS));
    }
  }

  private boolean operate(BackgroundWork work, char name) throws IOException {
    for (int i = 0; i < OPERATIONS; i++) {
      work.disk().sync();
      operations.append(name);
    }
    return true;
  }
}
