package io.quorate.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.MemoryDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordReaderTest {
  private final MemoryDisk disk = new MemoryDisk();
  private final Wal wal = TestLog.create(disk).wal();
  private final List<LogRecord> records = records(10);
  private final List<RecordLocation> locations = wal.append(records);
  private final RecordLocation second = locations.get(1);
  private final String file = Segment.name(second.segment());

  /// Enough for several batches and segments.
  private static List<LogRecord> records(int firstNumber) {
    List<LogRecord> records = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      records.add(TestLog.record(firstNumber + i, 100 + i));
    }
    return records;
  }

  @Test
  void records_are_read_in_any_order_across_segments() throws IOException {
    assertThat(locations.getLast().segment()).isGreaterThan(second.segment() + 1);
    List<String> open = disk.open();

    assertThat(wal.read(locations)).isEqualTo(records);
    assertThat(wal.read(locations.reversed())).isEqualTo(records.reversed());
    assertThat(wal.read(List.of(second, second))).containsExactly(records.get(1), records.get(1));
    assertThat(wal.read(List.of())).isEmpty();
    assertThat(disk.open()).isEqualTo(open);
  }

  @Test
  void a_start_finds_the_same_locations() throws IOException {
    List<RecordLocation> found = new ArrayList<>();
    Wal reopened = TestLog.open(disk.copy(), (at, _, _, _) -> found.add(at)).wal();

    assertThat(found).isEqualTo(locations);
    assertThat(reopened.read(found)).isEqualTo(records);
    assertThat(reopened.read(reopened.append(records(50)))).isEqualTo(records(50));
  }

  @Test
  void each_flipped_bit_is_found_and_affects_no_other_record() throws IOException {
    byte[] intact = disk.content(file);
    List<String> open = disk.open();
    for (int bit = 0; bit < second.length() * Byte.SIZE; bit++) {
      byte[] damaged = intact.clone();
      damaged[second.offset() + bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      disk.put(file, damaged);

      assertUnreadable(second);
      assertThat(wal.read(locations.subList(2, 3))).containsExactly(records.get(2));
    }
    assertThat(disk.open()).isEqualTo(open);
  }

  @Test
  void a_read_of_a_deleted_segment_fails_and_the_log_continues() throws IOException {
    wal.dropBefore(second.segment() + 1);

    assertUnreadable(second);
    assertThat(wal.read(wal.append(records(50)))).isEqualTo(records(50));
  }

  @Test
  void a_valid_record_of_another_history_at_the_same_place_is_refused() {
    TestLog other = TestLog.create();
    RecordLocation same = other.wal().append(records(50)).get(1);
    assertThat(same).usingRecursiveComparison().ignoringFields("chain").isEqualTo(second);
    disk.put(file, other.disk().content(file));

    assertUnreadable(second);
  }

  @Test
  void a_blank_or_truncated_file_has_no_records() {
    for (int bytes : List.of(TestLog.OPTIONS.segmentBytes(), 0)) {
      disk.put(file, new byte[bytes]);
      assertUnreadable(second);
    }
  }

  @Test
  void a_record_without_a_location_cannot_be_read() {
    assertUnreadable(RecordLocation.somewhereIn(second.segment()));
  }

  @Test
  void a_read_error_is_retried_once() throws IOException {
    int[] failures = {1};
    disk.plan(_ -> failures[0]-- > 0 ? FaultPlan.Fault.FAILURE : FaultPlan.Fault.NONE);
    assertThat(wal.read(locations)).isEqualTo(records);

    failures[0] = 2;
    assertUnreadable(second);
  }

  private void assertUnreadable(RecordLocation location) {
    assertThatThrownBy(() -> wal.read(List.of(location)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file);
  }
}
