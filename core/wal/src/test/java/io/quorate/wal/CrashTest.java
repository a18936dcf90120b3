package io.quorate.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.memory.CrashOutcome;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.PowerLoss;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// The process is killed, or the machine loses power, before each single disk operation, and again
/// before each operation of the next start. Then the log must contain all acknowledged records and
/// none that was not appended, and accept new ones.
class CrashTest {
  @Test
  void a_crash_while_a_log_is_created() {
    MemoryDisk counted = new MemoryDisk();
    TestLog.create(counted);
    for (int step = 0; step <= counted.operations().size(); step++) {
      MemoryDisk disk = new MemoryDisk();
      disk.plan(FaultPlan.losePowerAfter(step));
      attempt(() -> TestLog.create(disk));
      for (CrashOutcome fate : fates(step)) {
        TestLog log = openedOrMade(disk.afterCrash(fate));
        assertGoesOn(log);
      }
      disk.restart();
      assertGoesOn(openedOrMade(disk));
    }
  }

  @Test
  void a_crash_while_an_interrupted_creation_is_repeated() {
    for (int first = 0; first < 12; first++) {
      for (int second = 0; second < 14; second++) {
        MemoryDisk disk = new MemoryDisk();
        disk.plan(FaultPlan.losePowerAfter(first));
        attempt(() -> TestLog.create(disk));
        MemoryDisk left = disk.afterCrash(CrashOutcome.random(new SplittableRandom(second)));
        left.plan(FaultPlan.losePowerAfter(second));
        attempt(() -> openedOrMade(left));
        assertGoesOn(openedOrMade(left.afterCrash(CrashOutcome.LOSE_ALL)));
        assertGoesOn(openedOrMade(left.afterCrash(CrashOutcome.KEEP_ALL)));
      }
    }
  }

  @Test
  void a_crash_while_records_are_appended() {
    atEveryStep(TestLog::create, log -> log.append(10).append(300, 300).append(7));
  }

  @Test
  void a_crash_while_a_long_append_is_divided_into_batches() {
    atEveryStep(TestLog::create, log -> log.append(400, 400, 400, 400, 400, 400));
  }

  @Test
  void a_crash_while_the_next_segment_begins() {
    atEveryStep(
        () -> TestLog.create().append(900).append(300),
        log -> log.appendIntoNextSegment().append(10));
  }

  @Test
  void a_crash_while_old_segments_are_dropped() {
    atEveryStep(
        () -> TestLog.create().appendIntoNextSegment().appendIntoNextSegment().append(5),
        log -> log.dropBefore(2).append(6).dropBefore(3).append(7));
  }

  @Test
  void a_crash_while_a_log_is_closed() {
    atEveryStep(() -> TestLog.create().append(5), log -> log.append(200).close());
  }

  private static void atEveryStep(Supplier<TestLog> start, Consumer<TestLog> story) {
    TestLog undisturbed = start.get();
    int before = undisturbed.disk().operations().size();
    story.accept(undisturbed);
    int steps = undisturbed.disk().operations().size() - before;
    for (int step = 0; step <= steps; step++) {
      TestLog log = interrupted(start, story, step);
      for (CrashOutcome fate : fates(step)) {
        MemoryDisk left = log.disk().afterCrash(fate);
        checkOpening(log, left::copy);
      }
      int reached = step;
      checkOpening(
          log,
          () -> {
            MemoryDisk left = interrupted(start, story, reached).disk();
            left.restart();
            return left;
          });
    }
  }

  private static TestLog interrupted(Supplier<TestLog> start, Consumer<TestLog> story, int step) {
    TestLog log = start.get();
    log.disk().plan(FaultPlan.losePowerAfter(step));
    attempt(() -> story.accept(log));
    return log;
  }

  /// Opens what is left, undisturbed and with a second accident at every step.
  private static void checkOpening(TestLog log, Supplier<MemoryDisk> left) {
    MemoryDisk disk = left.get();
    int before = disk.operations().size();
    TestLog reopened = log.reopenedOn(disk);
    int steps = disk.operations().size() - before;
    reopened.reopenedOn(disk.afterCrash(CrashOutcome.LOSE_ALL));
    assertGoesOn(reopened);
    for (int step = 0; step < steps; step++) {
      MemoryDisk again = left.get();
      again.plan(FaultPlan.losePowerAfter(step));
      assertThatThrownBy(() -> log.reopenedOn(again)).isInstanceOf(PowerLoss.class);
      log.reopenedOn(again.afterCrash(CrashOutcome.LOSE_ALL));
      log.reopenedOn(again.afterCrash(CrashOutcome.KEEP_ALL));
      assertGoesOn(
          log.reopenedOn(again.afterCrash(CrashOutcome.random(new SplittableRandom(step)))));
      again.restart();
      assertGoesOn(log.reopenedOn(again));
    }
  }

  private static TestLog openedOrMade(MemoryDisk disk) {
    if (!Wal.exists(disk)) {
      return TestLog.create(disk);
    }
    return TestLog.openEmpty(disk);
  }

  /// What it showed and what is appended now survives the next crash.
  private static void assertGoesOn(TestLog log) {
    log.append(20).append(700).append(800);
    TestLog reopened = log.reopenedOn(log.disk().afterCrash(CrashOutcome.LOSE_ALL));
    assertThat(reopened.records()).isEqualTo(log.records());
    assertThat(reopened.cut()).isEmpty();
  }

  private static void attempt(Runnable story) {
    try {
      story.run();
    } catch (PowerLoss _) {
      // What follows looks at the disk.
    }
  }

  private static List<CrashOutcome> fates(int seed) {
    return List.of(
        CrashOutcome.LOSE_ALL,
        CrashOutcome.KEEP_ALL,
        CrashOutcome.random(new SplittableRandom(seed)),
        CrashOutcome.random(new SplittableRandom(seed + 1000)));
  }
}
