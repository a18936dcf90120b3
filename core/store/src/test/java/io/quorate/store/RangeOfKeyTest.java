package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.RangeResult;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.state.KvStore;
import io.quorate.wal.memory.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Reads of single keys, in a store that is much larger than its caches.
class RangeOfKeyTest {
  private static final int KEYS = 60_000;
  private static final int CACHE_BYTES = 2 << 20;

  private KvStore store;

  @BeforeEach
  void fill() throws IOException {
    TestFiles files = new TestFiles(new MemoryDisk());
    KvStateMachine state =
        new KvStateMachine(StoreOptions.DEFAULT, PageMemory.withCaches(CACHE_BYTES));
    state.useFiles(files);
    store = state.store();
    for (int i = 0; i < KEYS; i++) {
      store.apply(new Command.Put(key(i), Bytes.utf8("value " + i + " ".repeat(200))));
      if (i % 5 == 0) {
        store.apply(new Command.DeleteRange(key(i)));
      }
      store.continueCompaction();
      files.finish();
    }
    assertThat(state.view().files()).as("the keys are written").isNotEmpty();
    store.continueCompaction();
  }

  @Test
  void a_read_of_one_key_has_the_result_of_a_view() {
    long past = store.revision() / 2;
    for (int i = 0; i < KEYS + 1000; i += 97) {
      for (KvOperation.Range request :
          List.of(
              read(i, 0, false, false, 0),
              read(i, 0, true, false, 0),
              read(i, 0, false, true, 0),
              read(i, 0, false, false, past),
              read(i, past, false, false, 0),
              read(i, store.revision() + 1, false, false, 0))) {
        loadKey(i);
        Optional<RangeResult> found = store.rangeOfKey(request);

        assertThat(found).as("%s", request).contains(store.view().range(request));
      }
      store.continueCompaction();
    }
  }

  @Test
  void a_key_that_is_only_in_a_file_is_not_read() {
    assertThat(store.rangeOfKey(get(1))).isEmpty();
    assertThat(store.rangeOfKey(get(1))).as("the second time").isEmpty();
  }

  @Test
  void a_value_that_is_only_in_a_file_is_read_when_the_result_is_used() {
    loadKey(1);

    var found = (KvResponse.Range) store.rangeOfKey(get(1)).orElseThrow();

    assertThat(found.isInMemory()).isFalse();
    assertThat(found.kvs().getFirst().value().toUtf8()).startsWith("value 1 ");
  }

  @Test
  void a_key_that_is_read_often_stays_in_memory() {
    loadKey(1);
    for (int i = 1000; i < KEYS; i += 10) {
      loadKey(i);
      store.continueCompaction();

      assertThat(store.rangeOfKey(count(1))).as("after key %d", i).isPresent();
    }
    assertThat(store.rangeOfKey(get(1001))).as("a key that was not read again").isEmpty();
  }

  private void loadKey(int number) {
    var _ = store.view().range(count(number));
  }

  private static Bytes key(int number) {
    return Bytes.utf8("/keys/" + (1_000_000 + number));
  }

  private static KvOperation.Range get(int number) {
    return new KvOperation.Range(key(number));
  }

  private static KvOperation.Range count(int number) {
    return read(number, 0, false, true, 0);
  }

  private static KvOperation.Range read(
      int number, long revision, boolean keysOnly, boolean countOnly, long minModRevision) {
    return new KvOperation.Range(
        key(number),
        Bytes.EMPTY,
        0,
        revision,
        SortOrder.NONE,
        SortTarget.KEY,
        false,
        keysOnly,
        countOnly,
        minModRevision,
        0,
        0,
        0);
  }
}
