package io.quorate.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.wal.memory.CrashOutcome;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.FaultPlan.Fault;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation;
import io.quorate.wal.memory.Operation.Kind;
import io.quorate.wal.memory.PowerLoss;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// A disk that fails or is full.
class DiskFaultTest {
  private final MemoryDisk disk = new MemoryDisk();

  @Test
  void a_log_never_writes_after_a_failed_write() {
    assertFailsForGood(Kind.WRITE);
  }

  @Test
  void a_log_never_writes_after_a_failed_sync() {
    assertFailsForGood(Kind.SYNC);
  }

  private void assertFailsForGood(Kind kind) {
    TestLog log = TestLog.create(disk).append(10);
    disk.plan(FaultPlan.failOnce(operation -> operation.kind() == kind));
    Position position = log.wal().position();
    DiskFailureException failure =
        catchThrowableOfType(DiskFailureException.class, () -> log.append(300));
    assertThat(failure.file()).isEqualTo("/disk/0000000000000001.wal");
    assertThat(failure)
        .hasMessageStartingWith("/disk/0000000000000001.wal: writing or syncing at byte 608 failed")
        .hasMessageContaining("input/output error: " + kind);
    int before = disk.operations().size();
    assertThatThrownBy(() -> log.append(5))
        .isInstanceOf(DiskFailureException.class)
        .hasMessageContaining("/disk/0000000000000001.wal: the log stopped after a failure");
    assertThatThrownBy(() -> log.append()).isInstanceOf(DiskFailureException.class);
    log.close();
    assertThat(disk.operations()).as("what was done afterwards").hasSize(before);
    assertThat(disk.open()).isEmpty();
    assertThat(log.wal().position()).isEqualTo(position);
  }

  @Test
  void a_failure_in_the_background_shows_without_a_write() {
    TestLog log = TestLog.create(disk).appendIntoNextSegment();
    disk.plan(FaultPlan.failOnce(operation -> operation.kind() == Kind.SYNC));
    log.wal().requireHealthy();

    log.dropBefore(2);

    assertThatThrownBy(() -> log.wal().requireHealthy())
        .isInstanceOf(DiskFailureException.class)
        .hasMessageContaining("cannot delete old segments");
  }

  @Test
  void records_read_after_a_failed_sync_are_made_durable_first() {
    TestLog log = TestLog.create(disk).append(10);
    disk.plan(FaultPlan.failOnce(operation -> operation.kind() == Kind.SYNC));
    assertThatThrownBy(() -> log.append(300, 700)).isInstanceOf(DiskFailureException.class);
    disk.restart();
    TestLog reopened = log.reopenedOn(disk);
    assertThat(reopened.records()).as("the page cache still had it").hasSize(2);
    assertThat(reopened.reopenedOn(disk.afterCrash(CrashOutcome.LOSE_ALL)).records()).hasSize(2);
  }

  /// After a failed sync the pages are clean to the kernel, which may drop them at any time.
  @Test
  void verified_batches_are_not_read_again() {
    TestLog log = TestLog.create(disk).append(10);
    byte[] onDisk = disk.content(Segment.name(1));
    disk.plan(FaultPlan.failOnce(operation -> operation.kind() == Kind.SYNC));
    assertThatThrownBy(() -> log.append(700)).isInstanceOf(DiskFailureException.class);
    disk.restart();
    List<LogRecord> found = new ArrayList<>();
    RecordVisitor collector = TestLog.collectInto(found);
    TestLog.open(
        disk,
        (segment, type, group, content) -> {
          collector.visit(segment, type, group, content);
          if (found.size() == 2) {
            disk.put(Segment.name(1), onDisk);
          }
        });
    assertThat(found).isEqualTo(log.records());
    assertThat(log.reopenedOn(disk.afterCrash(CrashOutcome.LOSE_ALL)).records()).hasSize(2);
  }

  /// The next process finds zeros in the page cache, and the old tail may still be on the disk.
  @Test
  void a_tail_whose_removal_failed_stays_removed() {
    TestLog log = TestLog.create(disk).append(390).append(390).append(390);
    MemoryDisk torn = tornAppend(log, 0b01);
    torn.plan(
        FaultPlan.failOnce(operation ->
            operation.kind() == Kind.SYNC && operation.file().equals(Segment.name(2))));
    assertThatThrownBy(() -> log.reopenedOn(torn)).isInstanceOf(DiskFailureException.class);
    torn.restart();
    TestLog reopened = log.reopenedOn(torn).append(0);
    assertThat(reopened.wal().position().segment()).isEqualTo(1);
    reopened
        .reopenedOn(torn.afterCrash(CrashOutcome.LOSE_ALL))
        .appendIntoNextSegment()
        .reopenedOnCopy();
  }

  /// The newer copy of the manifest is damaged, and the older one contains the removal.
  @Test
  void a_completed_removal_does_not_affect_later_records() {
    TestLog log = TestLog.create(disk).append(10);
    TestLog reopened = log.reopenedOn(tornAppend(log, 0b101)).append(10).append(20);
    byte[] manifest = reopened.disk().content(ManifestFile.NAME);
    for (int slot = 0; slot < manifest.length; slot += 4096) {
      byte[] altered = manifest.clone();
      altered[slot] ^= 1;
      MemoryDisk left = reopened.disk().copy();
      left.put(ManifestFile.NAME, altered);
      assertThat(reopened.reopenedOn(left).reopenedOnCopy().records())
          .isEqualTo(reopened.records());
    }
  }

  @Test
  void a_failure_at_any_step_is_final_and_loses_nothing() {
    atEveryStep(
        () -> TestLog.create().append(10),
        log -> log.append(300, 600).append(900).append(10).append(800).dropBefore(2).append(5));
  }

  @Test
  void a_failure_at_any_step_of_closing_loses_nothing() {
    atEveryStep(() -> TestLog.create().append(10), log -> log.append(20).close());
  }

  private static void atEveryStep(Supplier<TestLog> start, Consumer<TestLog> story) {
    TestLog undisturbed = start.get();
    int before = undisturbed.disk().operations().size();
    story.accept(undisturbed);
    int steps = undisturbed.disk().operations().size() - before;
    for (int step = 0; step < steps; step++) {
      TestLog log = start.get();
      log.disk().plan(FaultPlan.failAfter(step));
      DiskFailureException failure =
          catchThrowableOfType(DiskFailureException.class, () -> story.accept(log));
      Operation failed = log.disk().operations().get(before + step);
      assertThat(failure).as("failed %s", failed).isNotNull();
      assertThat(failure).hasMessageContaining("/disk/").hasStackTraceContaining(failed.toString());
      int done = log.disk().operations().size();
      log.close();
      assertThat(log.disk().open()).isEmpty();
      assertThat(log.disk().operations()).hasSize(done);
      for (CrashOutcome fate :
          List.of(
              CrashOutcome.LOSE_ALL,
              CrashOutcome.KEEP_ALL,
              CrashOutcome.random(new SplittableRandom(step)))) {
        log.reopenedOn(log.disk().afterCrash(fate)).append(10);
      }
      log.disk().restart();
      TestLog reopened = log.reopenedOn(log.disk());
      reopened.append(30).reopenedOn(reopened.disk().afterCrash(CrashOutcome.LOSE_ALL));
    }
  }

  @Test
  void a_failure_at_any_step_of_creating_a_log_leaves_no_log() {
    TestLog.create(disk);
    for (int step = 0; step < 7; step++) {
      MemoryDisk fresh = new MemoryDisk();
      fresh.plan(FaultPlan.failAfter(step));
      assertThatThrownBy(() -> TestLog.create(fresh))
          .isInstanceOf(DiskFailureException.class)
          .hasMessageStartingWith("/disk/: cannot create the log");
      assertThat(fresh.open()).isEmpty();
      TestLog.create(fresh).append(10).reopenedOnCopy();
    }
  }

  @Test
  void a_failure_at_any_step_of_opening_loses_nothing() {
    TestLog log = TestLog.create(disk).appendIntoNextSegment().append(10);
    MemoryDisk torn = tornAppend(log);
    TestLog undisturbed = log.reopenedOn(torn.copy());
    assertThat(undisturbed.cut()).isPresent();
    int steps = undisturbed.disk().operations().size();
    for (int step = 0; step < steps; step++) {
      MemoryDisk left = torn.copy();
      left.plan(FaultPlan.failAfter(step));
      assertThatThrownBy(() -> log.reopenedOn(left))
          .isInstanceOf(DiskFailureException.class)
          .hasMessageStartingWith("/disk/: cannot open the log");
      assertThat(left.open()).isEmpty();
      log.reopenedOn(left.afterCrash(CrashOutcome.LOSE_ALL));
      left.restart();
      TestLog reopened = log.reopenedOn(left);
      reopened.reopenedOn(left.afterCrash(CrashOutcome.LOSE_ALL));
    }
  }

  /// So the disk can be rebuilt from peers. The manifest has two copies.
  @Test
  void an_unreadable_log_is_damaged() {
    TestLog log = TestLog.create(disk).appendIntoNextSegment().append(10).close();
    for (String name : disk.list()) {
      for (int sector = 0; sector < disk.content(name).length; sector += Sectors.BYTES) {
        MemoryDisk left = disk.copy();
        int unreadable = sector;
        left.plan(operation -> reads(operation, name, unreadable) ? Fault.FAILURE : Fault.NONE);
        if (name.equals(ManifestFile.NAME)) {
          assertThat(log.reopenedOn(left).records()).isEqualTo(log.records());
        } else {
          assertThatThrownBy(() -> log.reopenedOn(left))
              .isInstanceOf(DamagedLogException.class)
              .hasMessageContainingAll(name, "input/output error: READ");
          assertThat(left.open()).isEmpty();
          assertThat(left.operations()).as("changes").isEmpty();
        }
      }
    }
  }

  private static boolean reads(Operation operation, String name, int sector) {
    return operation.kind() == Kind.READ
        && operation.file().equals(name)
        && operation.offset() < sector + Sectors.BYTES
        && operation.offset() + operation.length() > sector;
  }

  @Test
  void a_temporary_read_error_is_no_damage() {
    TestLog log = TestLog.create(disk).appendIntoNextSegment().append(10).close();
    for (int reads = 0; reads < 20; reads++) {
      MemoryDisk left = disk.copy();
      int[] before = {reads};
      left.plan(FaultPlan.failOnce(operation -> operation.kind() == Kind.READ && before[0]-- == 0));
      log.reopenedOn(left);
    }
  }

  // ---- full disks

  /// Some file systems find out that they have no room when they sync, rename or delete.
  @Test
  void an_operation_on_a_full_disk_loses_nothing() {
    Consumer<TestLog> story =
        log -> log.append(300, 600).append(900).append(10).append(800).dropBefore(2).append(5);
    TestLog undisturbed = TestLog.create();
    int before = undisturbed.disk().operations().size();
    story.accept(undisturbed);
    int steps = undisturbed.disk().operations().size() - before;
    for (int step = 0; step < steps; step++) {
      TestLog log = TestLog.create();
      int[] left = {step};
      log.disk()
          .plan(operation ->
              operation.kind() != Kind.READ && left[0]-- == 0 ? Fault.NO_SPACE : Fault.NONE);
      try {
        story.accept(log);
      } catch (DiskFailureException e) {
        assertThat(e).hasMessageContaining("no space left");
      }
      log.reopenedOn(log.disk().afterCrash(CrashOutcome.LOSE_ALL)).append(10);
      log.disk().restart();
      TestLog reopened = log.reopenedOn(log.disk()).append(10);
      reopened.reopenedOn(reopened.disk().afterCrash(CrashOutcome.LOSE_ALL));
    }
  }

  @Test
  void a_sync_that_fails_on_a_full_disk_is_final() {
    TestLog log = TestLog.create(disk).append(10);
    disk.plan(operation -> operation.kind() == Kind.SYNC ? Fault.NO_SPACE : Fault.NONE);
    assertThatThrownBy(() -> log.append(10))
        .isInstanceOf(DiskFailureException.class)
        .hasMessageContaining("no space left");
    disk.plan(FaultPlan.NONE);
    assertThatThrownBy(() -> log.append(10)).isInstanceOf(DiskFailureException.class);
  }

  @Test
  void old_segments_are_deleted_later_if_a_full_disk_prevents_it() {
    TestLog log = TestLog.create(disk).appendIntoNextSegment().appendIntoNextSegment();
    disk.plan(operation -> operation.kind() == Kind.DELETE ? Fault.NO_SPACE : Fault.NONE);
    log.dropBefore(2).append(10);
    assertThat(disk.list()).contains(Segment.name(1));
    disk.plan(FaultPlan.NONE);
    log.dropBefore(3).append(10);
    assertThat(disk.list()).doesNotContain(Segment.name(1), Segment.name(2));
  }

  @Test
  void a_full_log_does_not_retry_before_there_is_space() {
    TestLog log = TestLog.create(disk).append(10);
    disk.limit(disk.used() + 2000);
    log.appendIntoNextSegment();
    int before = disk.count(Kind.CREATE);
    for (int i = 0; i < 1000; i++) {
      log.wal().retrySpare();
    }
    assertThat(disk.count(Kind.CREATE)).isEqualTo(before);
    disk.limit(disk.used() + 2048);
    log.wal().retrySpare();
    assertThat(log.wal().full()).isFalse();
  }

  @Test
  void space_that_is_freed_during_an_attempt_is_detected() {
    TestLog log = TestLog.create(disk).append(10);
    disk.limit(disk.used() + 2000);
    disk.plan(operation -> {
      if (operation.kind() == Kind.DELETE) {
        disk.limit(disk.used() + 4096); // the attempt has failed, and is being cleaned up
      }
      return Fault.NONE;
    });
    log.appendIntoNextSegment();
    assertThat(log.wal().full()).isTrue();
    log.wal().retrySpare();
    assertThat(log.wal().full()).isFalse();
  }

  /// For example because of a quota: the disk has free space, and does not report when the quota is
  /// raised.
  @Test
  void a_log_retries_regularly_if_the_disk_has_space_but_rejects_writes() {
    TestLog log = TestLog.create(disk).append(10);
    disk.plan(operation -> operation.kind() == Kind.CREATE ? Fault.NO_SPACE : Fault.NONE);
    log.appendIntoNextSegment();
    int before = disk.count(Kind.CREATE);
    for (int i = 0; i < 120; i++) {
      log.wal().retrySpare();
    }
    assertThat(disk.count(Kind.CREATE)).isEqualTo(before + 2);
    disk.plan(FaultPlan.NONE);
    for (int i = 0; i < 60; i++) {
      log.wal().retrySpare();
    }
    assertThat(log.wal().full()).isFalse();
  }

  @Test
  void a_full_disk_leaves_the_rest_of_the_segment_as_a_reserve() {
    TestLog log = TestLog.create(disk).append(10);
    disk.limit(disk.used() + 100);
    log.appendIntoNextSegment();
    assertThat(log.wal().full()).as("no space for segment 3").isTrue();
    log.append(300).append(300);
    assertThat(log.wal().full()).isTrue();
    assertThat(disk.list()).as("nothing half made is left").hasSize(3);
    assertThatThrownBy(() -> log.append(900))
        .isInstanceOf(DiskFailureException.class)
        .hasMessageStartingWith(
            "/disk/0000000000000003.wal: the disk is full and the reserve, the rest of the last"
                + " segment, is used up");
    log.close();
    log.reopenedOn(disk);
  }

  /// The attempt to make the next segment takes long, and the log may grow faster.
  @Test
  void a_full_disk_is_detected_before_the_next_segment_is_created() {
    List<Runnable> later = new ArrayList<>();
    TestLog log = TestLog.create(disk, new WalOptions(2048, 1024, later::add));
    runAll(later);
    disk.limit(disk.used() + 100);
    log.appendIntoNextSegment();
    assertThat(log.wal().full()).isTrue();
    disk.limit(Long.MAX_VALUE);
    runAll(later);
    assertThat(log.wal().full()).isFalse();
  }

  private static void runAll(List<Runnable> works) {
    works.forEach(Runnable::run);
    works.clear();
  }

  @Test
  void the_last_part_of_the_reserve_is_kept_for_votes() {
    TestLog log = TestLog.create(disk).append(10);
    disk.limit(disk.used() + 100);
    log.appendIntoNextSegment();
    assertThat(log.wal().reserveExhausted()).isFalse();
    while (!log.wal().reserveExhausted()) {
      log.append(20);
    }
    log.append(20).append(20);
    disk.limit(Long.MAX_VALUE);
    log.wal().retrySpare();
    assertThat(log.wal().reserveExhausted()).isFalse();
  }

  @Test
  void a_full_disk_that_gets_space_again_is_used_again() {
    TestLog log = TestLog.create(disk).append(10);
    long before = disk.used();
    disk.limit(before);
    log.appendIntoNextSegment();
    log.wal().retrySpare();
    assertThat(log.wal().full()).isTrue();
    disk.limit(before + 2048);
    log.wal().retrySpare();
    assertThat(log.wal().full()).isFalse();
    log.appendIntoNextSegment().append(10);
    assertThat(log.wal().full()).isTrue();
    log.reopenedOnCopy();
  }

  /// A caller that considers the log full appends nothing more, and would never notice the failure.
  @Test
  void a_full_disk_that_fails_when_it_gets_space_again_is_not_full() {
    TestLog log = TestLog.create(disk).append(10);
    disk.limit(disk.used());
    log.appendIntoNextSegment();
    assertThat(log.wal().full()).isTrue();
    disk.limit(Long.MAX_VALUE);
    disk.plan(FaultPlan.failOnce(operation -> operation.kind() == Kind.SYNC));
    log.wal().retrySpare();
    assertThat(log.wal().full()).isFalse();
    assertThatThrownBy(() -> log.append(10)).isInstanceOf(DiskFailureException.class);
    log.close();
    log.reopenedOn(disk);
  }

  @Test
  void dropping_segments_frees_a_full_disk() {
    TestLog log = TestLog.create(disk).append(10);
    disk.limit(disk.used());
    log.appendIntoNextSegment();
    assertThat(log.wal().full()).isTrue();
    log.dropBefore(2);
    assertThat(log.wal().full()).isFalse();
    log.appendIntoNextSegment().append(10).close().reopenedOn(disk);
  }

  @Test
  void a_full_disk_can_be_opened() {
    TestLog log = TestLog.create(disk);
    disk.limit(disk.used());
    log.appendIntoNextSegment();
    MemoryDisk torn = tornAppend(log);
    TestLog reopened = log.reopenedOn(torn);
    assertThat(reopened.cut()).isPresent();
    assertThat(reopened.wal().full()).isTrue();
    reopened.append(20).close().reopenedOn(torn);
  }

  @Test
  void no_log_is_created_on_a_full_disk() {
    for (int limit = 0; limit < 10_000; limit += 500) {
      MemoryDisk small = new MemoryDisk();
      small.limit(limit);
      assertThatThrownBy(() -> TestLog.create(small))
          .isInstanceOf(DiskFailureException.class)
          .hasMessageContaining("no space left");
      assertThat(small.open()).isEmpty();
      small.limit(Long.MAX_VALUE);
      TestLog.create(small).append(10).reopenedOnCopy();
    }
  }

  /// What a crash leaves of a log whose last batch kept its first sector only.
  private static MemoryDisk tornAppend(TestLog log) {
    return tornAppend(log, 1);
  }

  /// @param kept the n-th sector of the last batch is kept if the n-th bit is set
  private static MemoryDisk tornAppend(TestLog log, int kept) {
    log.disk().plan(FaultPlan.losePowerAfter(1));
    assertThatThrownBy(() -> log.append(300, 400)).isInstanceOf(PowerLoss.class);
    int[] next = {0};
    return log.disk().afterCrash((_, versions) -> (kept >> next[0]++ & 1) * (versions - 1));
  }
}
