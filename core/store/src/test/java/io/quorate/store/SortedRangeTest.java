package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.state.ResponseSize;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Ranges that are sorted in temporary files. The store itself writes no file here.
class SortedRangeTest {
  private static final int KEYS = 15_000;
  private static final Bytes ZERO = Bytes.wrap(new byte[1]);

  private final MemoryDisk disk = new MemoryDisk();
  private final KvStateMachine state =
      new KvStateMachine(StoreOptions.IN_MEMORY, PageMemory.withCaches(1 << 20));

  /// Some keys have several versions, and some values have the same long prefix.
  private void fill(int keys, int keyBytes) throws IOException {
    state.useFiles(new TestFiles(disk));
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < keys + keys / 4; i++) {
      int key = i < keys ? i : random.nextInt(keys);
      String value = "v".repeat(random.nextInt(4) * 63) + random.nextInt(500);
      var _ =
          state
              .store()
              .apply(new Command.Put(Bytes.utf8(key + "k".repeat(keyBytes)), Bytes.utf8(value)));
    }
  }

  @AfterEach
  void no_file_is_left() {
    assertThat(disk.open()).isEmpty();
    assertThat(disk.list()).isEmpty();
  }

  private List<KeyValue> range(
      SortTarget target, SortOrder order, long limit, long revision, boolean keysOnly) {
    var request =
        new KvOperation.Range(
            ZERO, ZERO, limit, revision, order, target, false, keysOnly, false, 0, 0, 0, 0);
    return ((KvResponse.Range) state.store().view().range(request)).kvs();
  }

  private void assertSorted(
      SortTarget target, SortOrder order, long limit, long revision, boolean keysOnly) {
    Comparator<KeyValue> ascending =
        target == SortTarget.VALUE
            ? Comparator.comparing(KeyValue::value)
            : Comparator.comparingLong(target::number);
    List<KeyValue> expected =
        range(SortTarget.KEY, SortOrder.NONE, 0, revision, false).stream()
            .sorted(order == SortOrder.DESCEND ? ascending.reversed() : ascending)
            .limit(limit)
            .map(kv -> keysOnly ? kv.withoutValue() : kv)
            .toList();

    List<KeyValue> found = range(target, order, limit, revision, keysOnly);

    assertThat(new ArrayList<>(found).equals(expected)).as("has the expected keys").isTrue();
    assertThat(lengths(found)).isEqualTo(lengths(expected));
  }

  private static long lengths(List<KeyValue> kvs) {
    long[] sum = {0};
    ResponseSize.forEachLength(kvs, (kv, value) -> sum[0] += kv.hashCode() * (value + 1L));
    return sum[0];
  }

  @ParameterizedTest
  @CsvSource({
    "MOD, ASCEND, 15000, 0, false",
    "CREATE, DESCEND, 15000, 16000, true",
    "VERSION, DESCEND, 12000, 0, false",
    "VALUE, ASCEND, 15000, 16000, false",
    "VALUE, DESCEND, 9000, 0, true"
  })
  void a_long_result_is_sorted_in_a_file(
      SortTarget target, SortOrder order, long limit, long revision, boolean keysOnly)
      throws IOException {
    fill(KEYS, 0);

    assertSorted(target, order, limit, revision, keysOnly);

    assertThat(disk.count(Operation.Kind.WRITE)).isPositive();
  }

  @Test
  void a_short_result_needs_no_file() throws IOException {
    fill(KEYS, 0);

    assertSorted(SortTarget.CREATE, SortOrder.DESCEND, 100, 0, false);

    assertThat(disk.count(Operation.Kind.CREATE)).isZero();
  }

  @Test
  void runs_of_long_keys_are_merged_a_few_at_a_time() throws IOException {
    fill(20, 300_000);

    assertSorted(SortTarget.MOD, SortOrder.DESCEND, 20, 0, false);

    assertThat(disk.count(Operation.Kind.CREATE)).isGreaterThan(2);
  }

  @ParameterizedTest
  @CsvSource({"CREATE, 1", "WRITE, 50", "READ, 100"})
  void a_failure_of_the_file_does_not_change_the_result(Operation.Kind kind, int number)
      throws IOException {
    fill(KEYS, 0);
    int[] count = {0};
    disk.plan(FaultPlan.failOnce(operation -> operation.kind() == kind && ++count[0] == number));

    assertSorted(SortTarget.MOD, SortOrder.DESCEND, KEYS, 0, false);

    assertThat(count[0]).isEqualTo(number);
  }

  @Test
  void sorting_takes_no_space_of_a_nearly_full_disk() throws IOException {
    fill(KEYS, 0);
    disk.limit(100 << 20);

    assertSorted(SortTarget.MOD, SortOrder.ASCEND, KEYS, 0, false);

    assertThat(disk.count(Operation.Kind.WRITE)).isZero();
  }
}
