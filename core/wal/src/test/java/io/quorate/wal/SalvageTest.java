package io.quorate.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.memory.CrashOutcome;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.PowerLoss;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// What can be had of a log that is damaged, and how another takes its place.
class SalvageTest {
  private final TestLog log = TestLog.create().append(30, 5).append(60).append(1200).append(100);

  private MemoryDisk damagedAt(long offset) {
    MemoryDisk disk = log.close().disk().copy();
    byte[] content = disk.content(Segment.name(1));
    content[(int) offset] ^= 4;
    disk.put(Segment.name(1), content);
    return disk;
  }

  private static List<LogRecord> salvaged(MemoryDisk disk) {
    List<LogRecord> found = new ArrayList<>();
    Wal.salvage(disk, (_, type, group, content) -> found.add(new LogRecord(type, group, content)));
    return found;
  }

  @Test
  void all_records_but_the_damaged_one_can_be_read() {
    long first = Segment.HEADER_BYTES + BatchHeader.BYTES;
    assertThat(salvaged(damagedAt(first + 8)))
        .isEqualTo(log.records().subList(1, log.records().size()));
    long second = first + log.records().getFirst().storedLength();
    List<LogRecord> others = new ArrayList<>(log.records());
    others.remove(1);
    assertThat(salvaged(damagedAt(second + 30))).isEqualTo(others);
  }

  @Test
  void a_segment_with_a_damaged_header_can_be_read() {
    assertThat(salvaged(damagedAt(20))).isEqualTo(log.records());
  }

  @Test
  void what_is_left_of_a_short_segment_can_be_read() {
    MemoryDisk disk = log.close().disk().copy();
    byte[] content = disk.content(Segment.name(1));
    disk.put(Segment.name(1), Arrays.copyOf(content, content.length - 1));
    assertThat(salvaged(disk)).isEqualTo(log.records());
  }

  @Test
  void without_a_manifest_the_identity_is_read_from_a_segment() {
    MemoryDisk disk = log.close().disk().copy();
    disk.remove(ManifestFile.NAME);
    assertThat(Wal.identity(disk)).contains(TestLog.IDENTITY);
    assertThat(salvaged(disk)).isEqualTo(log.records());
  }

  @Test
  void a_replaced_log_contains_only_the_given_records() {
    MemoryDisk disk = damagedAt(Segment.HEADER_BYTES + 3);
    LogRecord only = TestLog.record(77, 40);
    Wal.replace(disk, TestLog.IDENTITY, TestLog.OPTIONS, List.of(only));
    assertThat(opened(disk)).containsExactly(only);
    assertThat(disk.list()).as("the damaged segments are gone").doesNotContain(Segment.name(1));
    disk.restart();
    assertThat(Wal.identity(disk)).contains(TestLog.IDENTITY);
  }

  /// Between the two there is nothing: what is found after a crash is damaged, or the new log.
  @Test
  void a_crash_leaves_the_damaged_log_or_the_new_one() {
    LogRecord only = TestLog.record(77, 40);
    MemoryDisk undisturbed = damagedAt(Segment.HEADER_BYTES + 3);
    int before = undisturbed.operations().size();
    Wal.replace(undisturbed, TestLog.IDENTITY, TestLog.OPTIONS, List.of(only));
    int steps = undisturbed.operations().size() - before;
    int replaced = 0;
    for (int step = 0; step < steps; step++) {
      for (CrashOutcome fate : List.of(CrashOutcome.KEEP_ALL, CrashOutcome.LOSE_ALL)) {
        MemoryDisk disk = damagedAt(Segment.HEADER_BYTES + 3);
        disk.plan(FaultPlan.losePowerAfter(step));
        assertThatThrownBy(
                () -> Wal.replace(disk, TestLog.IDENTITY, TestLog.OPTIONS, List.of(only)))
            .isInstanceOfAny(PowerLoss.class, DiskFailureException.class);
        MemoryDisk left = disk.afterCrash(fate);
        try {
          assertThat(opened(left)).containsExactly(only);
          replaced++;
        } catch (DamagedLogException _) {
          left.restart();
          Wal.replace(left, TestLog.IDENTITY, TestLog.OPTIONS, List.of(only));
          assertThat(opened(left)).containsExactly(only);
        }
      }
    }
    assertThat(replaced).isPositive();
  }

  /// A blank segment in its place would look like the end of the log.
  @Test
  void a_new_log_does_not_take_the_name_of_a_missing_segment() {
    MemoryDisk running = new MemoryDisk();
    AtomicBoolean hasRoom = new AtomicBoolean(true);
    WalOptions options =
        new WalOptions(
            2048,
            1024,
            work -> {
              if (hasRoom.getAndSet(false)) {
                work.run(); // only one spare is created
              }
            });
    TestLog.create(running, options).append(30).appendIntoNextSegment();
    LogRecord only = TestLog.record(77, 40);
    boolean isReplaced = false;
    for (int step = 0; !isReplaced; step++) {
      MemoryDisk disk = running.copy();
      disk.remove(Segment.name(2));
      disk.plan(FaultPlan.losePowerAfter(step));
      try {
        Wal.replace(disk, TestLog.IDENTITY, TestLog.OPTIONS, List.of(only));
        isReplaced = true;
      } catch (PowerLoss | DiskFailureException _) {
        // The log is opened with what is left.
      }
      try {
        assertThat(opened(disk.afterCrash(CrashOutcome.LOSE_ALL))).containsExactly(only);
      } catch (DamagedLogException _) {
        assertThat(isReplaced).isFalse();
      }
    }
  }

  private static List<LogRecord> opened(MemoryDisk disk) {
    List<LogRecord> found = new ArrayList<>();
    TestLog.open(disk, (_, type, group, content) -> found.add(new LogRecord(type, group, content)))
        .wal()
        .close();
    return found;
  }
}
