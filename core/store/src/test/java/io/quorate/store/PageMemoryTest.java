package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.state.KvStore;
import io.quorate.wal.memory.MemoryDisk;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class PageMemoryTest {
  private static final int KEYS = 100_000;

  private static Bytes key(int number) {
    return Bytes.utf8("/bench/keys/" + (1_000_000 + number));
  }

  private static KvOperation.Range get(int number) {
    return new KvOperation.Range(key(number), Bytes.EMPTY, 0, 0);
  }

  @Test
  void the_caches_of_a_server_hold_100_000_keys_with_values_of_256_bytes() throws IOException {
    TestFiles files = new TestFiles(new MemoryDisk());
    KvStateMachine state =
        new KvStateMachine(
            StoreOptions.DEFAULT, PageMemory.withCaches(PageMemory.SERVER_CACHE_BYTES));
    state.useFiles(files);
    KvStore store = state.store();
    Bytes value = Bytes.wrap(new byte[256]);
    for (int i = 0; i < 2 * KEYS; i++) {
      store.apply(new Command.Put(key((int) (i * 7919L % KEYS)), value));
      store.continueCompaction();
      files.finish();
    }
    assertThat(state.view().files()).as("the keys are written").isNotEmpty();
    for (int i = 0; i < KEYS; i++) {
      assertThat(((KvResponse.Range) store.range(get(i))).kvs().getFirst().value())
          .isEqualTo(value);
      store.continueCompaction();
    }
    int misses = 0;
    for (int i = 0; i < KEYS; i++) {
      boolean isHit =
          store.rangeOfKey(get(i)).orElse(null) instanceof KvResponse.Range found
              && found.isInMemory();
      misses += isHit ? 0 : 1;
    }
    assertThat(misses).isZero();
  }
}
