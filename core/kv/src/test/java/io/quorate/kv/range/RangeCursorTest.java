package io.quorate.kv.range;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LazyKeyValues;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.ModelStore;
import io.quorate.kv.state.Ranges;
import io.quorate.kv.state.ResponseSize;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Results that are too large for memory, compared with the model.
class RangeCursorTest {
  private static final int KEYS = 9000;

  private final SplittableRandom random = new SplittableRandom(1);
  private final KvStore store = new KvStore();
  private final ModelStore model = new ModelStore();

  /// Many keys have the same revisions and values, and values begin alike.
  RangeCursorTest() {
    for (int round = 0; round < 12; round++) {
      List<KvOperation> puts = new ArrayList<>();
      for (int key = round % 6; key < KEYS; key += round < 6 ? 6 : 1 + random.nextInt(30)) {
        String value = "v".repeat(random.nextInt(3) * 20) + random.nextInt(500);
        puts.add(new Command.Put(key(key), Bytes.utf8(value)));
      }
      apply(new Command.Txn(List.of(), puts, List.of()));
      if (round > 6) {
        int first = random.nextInt(KEYS);
        apply(new Command.DeleteRange(key(first), key(first + 150), false));
      }
    }
  }

  private static Bytes key(int number) {
    return Bytes.utf8("key%05d".formatted(number));
  }

  private void apply(Command command) {
    assertThat(store.apply(command)).isEqualTo(model.apply(command));
  }

  private long sometimes(long min, long max) {
    return random.nextInt(4) == 0 ? random.nextLong(min, max + 1) : 0;
  }

  private KvOperation.Range randomRange() {
    long revision = store.revision();
    return new KvOperation.Range(
        key((int) sometimes(0, KEYS / 2)),
        random.nextBoolean() ? Bytes.wrap(new byte[1]) : key(random.nextInt(KEYS)),
        sometimes(1, KEYS),
        sometimes(5, revision),
        SortOrder.values()[random.nextInt(3)],
        random.nextBoolean() ? SortTarget.KEY : SortTarget.values()[random.nextInt(5)],
        false,
        random.nextInt(4) == 0,
        false,
        sometimes(1, 6),
        0,
        0,
        sometimes(5, revision));
  }

  @Test
  void random_ranges_have_the_keys_and_the_sizes_of_the_whole_result() {
    int cursors = 0;
    for (int i = 0; i < 60; i++) {
      KvOperation.Range request = randomRange();
      var whole = (KvResponse.Range) model.range(request, model.revision(), -1);

      var found = (KvResponse.Range) store.view().range(request);

      assertThat(found.inMemory().equals(whole)).as("the result of %s", request).isTrue();
      assertThat(LazyKeyValues.bytesOf(found.kvs())).isEqualTo(LazyKeyValues.bytesOf(whole.kvs()));
      assertThat(ResponseSize.longestKeyValue(found))
          .isEqualTo(ResponseSize.longestKeyValue(whole));
      assertThat(lengths(found)).isEqualTo(lengths(whole));
      cursors += ResponseSize.hasCursor(found) ? 1 : 0;
    }
    assertThat(cursors).isBetween(25, 55);
  }

  /// A sum that does not depend on the order.
  private static long lengths(KvResponse.Range response) {
    long[] sum = {0};
    ResponseSize.forEachLength(
        response.kvs(), (kv, value) -> sum[0] += kv.hashCode() * (value + 1L));
    return sum[0];
  }

  @Test
  void the_keys_that_a_command_deletes_are_read_from_a_view() {
    Command deletion = new Command.DeleteRange(key(0), key(KEYS), true);
    List<KeyValue> expected = ((KvResponse.DeleteRange) model.apply(deletion)).prevKvs();

    List<KeyValue> deleted = ((KvResponse.DeleteRange) store.apply(deletion)).prevKvs();
    var _ = store.apply(new Command.Put(key(1), Bytes.EMPTY));
    var _ = store.apply(new Command.Compact(store.revision(), false));
    while (store.continueCompaction()) {}

    assertThat(deleted).isInstanceOf(RangeCursor.class).isEqualTo(expected);
    assertThat(deleted.subList(70, 80).reversed()).isEqualTo(expected.subList(70, 80).reversed());
  }

  /// A small result would keep a leaf in memory for each key.
  @Test
  void few_keys_of_many_leaves_are_a_cursor() {
    List<KvOperation> puts = new ArrayList<>();
    for (int key = 0; key < KEYS; key += 100) {
      puts.add(new Command.Put(key(key), Bytes.EMPTY));
    }
    apply(new Command.Txn(List.of(), puts, List.of()));

    var found =
        (KvResponse.Range)
            store.view().range(Ranges.everything().modifiedFrom(store.revision()).build());

    assertThat(found.kvs()).isInstanceOf(RangeCursor.class).hasSameSizeAs(puts);
  }

  @Test
  void a_write_must_not_sort_all_keys_repeatedly() {
    KvOperation.Range all = Ranges.everything().keysOnly().build();
    KvOperation.Range sorted = Ranges.everything().keysOnly().by(SortTarget.MOD).build();

    assertThat(scansTooMuch(all)).isFalse();
    assertThat(scansTooMuch(sorted)).isTrue();
  }

  private boolean scansTooMuch(KvOperation.Range range) {
    Command.Txn txn = new Command.Txn(List.of(), Collections.nCopies(700, range), List.of());
    return ResponseSize.wouldExceed(txn, store.view(), Long.MAX_VALUE);
  }
}
