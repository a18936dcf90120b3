package io.quorate.kv.range;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.MemoryChangeLog;
import io.quorate.kv.state.KvStore;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SortedScanTest {
  private static final int KEYS = 1000;
  private static final Bytes ZERO = Bytes.wrap(new byte[1]);

  private final SplittableRandom random = new SplittableRandom(1);
  private int reads;

  private List<Bytes> sortedByStore(List<Bytes> values) {
    ChangeLog log = new MemoryChangeLog();
    KvStore store = new KvStore(log);
    for (int i = 0; i < values.size(); i++) {
      var _ = store.apply(new Command.Put(Bytes.utf8("key" + i), values.get(i)));
    }
    var request =
        new KvOperation.Range(
            ZERO, ZERO, 0, 0, SortOrder.ASCEND, SortTarget.VALUE, false, false, false, 0, 0, 0, 0);
    var result = RangeRead.range(store.keys(), counting(log.view()), store.revision(), -1, request);
    return ((KvResponse.Range) result).kvs().stream().map(KeyValue::value).toList();
  }

  private ChangeLog.View counting(ChangeLog.View log) {
    return new ChangeLog.View() {
      @Override
      public KeyValue read(long revision, int sub) {
        reads++;
        return log.read(revision, sub);
      }

      @Override
      public boolean isInMemory(long revision, int sub) {
        return log.isInMemory(revision, sub);
      }

      @Override
      public Iterator<ChangeLog.LoggedChange> from(long first) {
        return log.from(first);
      }
    };
  }

  @Test
  void values_with_a_long_common_prefix_are_not_read_for_each_comparison() {
    List<Bytes> values = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      values.add(Bytes.utf8("v".repeat(300) + random.nextInt(KEYS / 2)));
    }

    assertThat(sortedByStore(values)).isEqualTo(values.stream().sorted().toList());
    assertThat(reads).isLessThan(4 * KEYS);
  }

  @Test
  void the_order_of_values_does_not_depend_on_the_pivot() {
    int[] lengths = {0, 1, 127, 128, 129, 256, 257, 400};
    for (int round = 0; round < 200; round++) {
      List<Bytes> values = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        byte[] value = new byte[lengths[random.nextInt(lengths.length)]];
        for (int at : lengths) {
          if (at < value.length && random.nextInt(4) == 0) {
            value[at] = (byte) random.nextInt(-1, 2);
          }
        }
        values.add(Bytes.wrap(value));
      }

      assertThat(sortedByStore(values)).isEqualTo(values.stream().sorted().toList());
    }
  }
}
