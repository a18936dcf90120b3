package io.quorate.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.testsupport.Seeds;
import io.quorate.wal.memory.CrashOutcome;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.FaultPlan.Fault;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation;
import io.quorate.wal.memory.PowerLoss;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Random operations and accidents, against a plain list of what was appended ([TestLog]).
class RandomOperationsTest {
  private static final int OPERATIONS = 60;

  @Test
  void no_fault_loses_or_adds_a_record() {
    Seeds.of(50, 200, 8)
        .forEach(seed -> {
          World world = new World(new SplittableRandom(seed));
          for (int i = 0; i < OPERATIONS; i++) {
            world.step();
          }
          world.end();
        });
  }

  private static final class World {
    private final SplittableRandom random;
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final boolean batchesAreLong;
    private TestLog log;

    World(SplittableRandom random) {
      this.random = random;
      this.batchesAreLong = random.nextBoolean();
      int segmentBytes = 512 * random.nextInt(4, 16);
      int batchBytesMax = random.nextInt(1024, 4096);
      boolean atOnce = random.nextBoolean();
      WalOptions options =
          new WalOptions(segmentBytes, batchBytesMax, atOnce ? Runnable::run : background::add);
      this.log = TestLog.create(new MemoryDisk(), options);
    }

    void step() {
      try {
        operate();
      } catch (PowerLoss _) {
        crash();
      } catch (DiskFailureException _) {
        restart();
      }
    }

    private void operate() {
      switch (random.nextInt(20)) {
        case 0 -> log.dropBefore(random.nextLong(1, log.wal().position().segment() + 1));
        case 1 -> log.wal().retrySpare();
        case 2, 3, 4 -> runBackground();
        case 5 -> log.disk().limit(log.disk().used() + random.nextInt(10_000));
        case 6 -> log.disk().limit(Long.MAX_VALUE);
        case 7 -> log.disk().plan(FaultPlan.losePowerAfter(random.nextInt(20)));
        case 8 -> log.disk().plan(failure());
        case 9 -> crash();
        case 10 -> kill();
        case 11 -> {
          log.close();
          kill();
        }
        default -> log.appendPayloads(randomPayloads());
      }
    }

    private FaultPlan failure() {
      int[] left = {random.nextInt(20)};
      Fault fault = random.nextBoolean() ? Fault.FAILURE : Fault.NO_SPACE;
      return operation ->
          operation.kind() != Operation.Kind.READ && left[0]-- == 0 ? fault : Fault.NONE;
    }

    private void runBackground() {
      for (Runnable task = background.poll(); task != null; task = background.poll()) {
        task.run();
      }
    }

    /// Restarts a failed process or its machine, sometimes with more disk space.
    private void restart() {
      if (random.nextBoolean()) {
        log.disk().limit(Long.MAX_VALUE);
      }
      if (random.nextBoolean()) {
        kill();
      } else {
        crash();
      }
    }

    private void crash() {
      reopen(log.disk().afterCrash(CrashOutcome.random(random.split())));
    }

    private void kill() {
      log.disk().restart();
      reopen(log.disk());
    }

    private void reopen(MemoryDisk left) {
      background.clear();
      MemoryDisk disk = left;
      dropPages(disk);
      while (random.nextInt(3) == 0) {
        disk = openingFails(disk);
      }
      log = log.reopenedOn(disk);
      dropPages(disk);
    }

    /// @return the disk for the next attempt
    private MemoryDisk openingFails(MemoryDisk disk) {
      disk.plan(random.nextBoolean() ? failure() : FaultPlan.losePowerAfter(random.nextInt(14)));
      MemoryDisk next = disk;
      try {
        log.reopenedOn(disk);
      } catch (PowerLoss _) {
        next = disk.afterCrash(CrashOutcome.random(random.split()));
      } catch (DiskFailureException _) {
        // the page cache is as it was
      }
      background.clear();
      next.restart();
      dropPages(next);
      return next;
    }

    private void dropPages(MemoryDisk disk) {
      if (random.nextInt(3) == 0) {
        disk.dropCleanPages(CrashOutcome.random(random.split()));
      }
    }

    private List<Bytes> randomPayloads() {
      List<Bytes> payloads = new ArrayList<>();
      for (int left = random.nextInt(5); left >= 0; left--) {
        byte[] payload = new byte[random.nextInt(batchesAreLong ? 1300 : 60)];
        // Many are zeros altogether or in parts: then sectors may be zero by right.
        int filled = random.nextInt(payload.length + 1);
        for (int i = random.nextInt(filled + 1); i < filled; i++) {
          payload[i] = (byte) random.nextInt();
        }
        payloads.add(Bytes.wrap(payload));
      }
      return payloads;
    }

    void end() {
      log.disk().plan(FaultPlan.NONE);
      TestLog left = log.reopenedOn(log.disk().afterCrash(CrashOutcome.LOSE_ALL));
      assertThat(left.records().size()).isLessThanOrEqualTo(log.records().size());
    }
  }
}
