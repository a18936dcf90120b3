package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.HistoryEntry;
import io.quorate.kv.KeyValue;
import io.quorate.kv.state.KvStore;
import io.quorate.runtime.StateMachine;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.StateFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A store that is created from a history.
class LoadedHistoryTest {
  private static final int KEYS = 5000;
  private static final Bytes VALUE = Bytes.utf8("x".repeat(1000));

  private final PageMemory cache = PageMemory.withCaches(PageMemory.DEFAULT_CACHE_BYTES);

  private static KeyValue put(int number) {
    return new KeyValue(Bytes.utf8("key" + number), VALUE, number + 2, number + 2, 1, 0);
  }

  @Test
  void its_values_and_a_copy_of_its_keys_are_in_files() throws IOException {
    TestFiles files = new TestFiles(new MemoryDisk());
    KvStateMachine state = new KvStateMachine(StoreOptions.LOADING, cache);
    state.useFiles(files);
    state.load(loader -> {
      for (int i = 0; i < KEYS; i++) {
        loader.add(new HistoryEntry(put(i), 0));
        files.finish();
      }
      return loader.finish(KEYS + 1, -1);
    });
    files.finish();
    var _ = state.view().files();
    assertThat(state.status().copiedKeysRevision()).isEqualTo(KEYS + 1);

    KvStore expected = new KvStore();
    for (int i = 0; i < KEYS; i++) {
      var _ = expected.apply(new Command.Put(Bytes.utf8("key" + i), VALUE));
    }
    assertThat(reopened(state.view(), files).view().hash(0)).isEqualTo(expected.view().hash(0));
  }

  private KvStore reopened(StateMachine.View view, TestFiles files) throws IOException {
    List<StateFile.Part> parts = view.files();
    assertThat(parts).as("values, and the keys twice").hasSize(3);
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    view.saveTo(saved);
    assertThat(saved.size()).isLessThan(2 << 20);
    KvStateMachine again = new KvStateMachine(StoreOptions.DEFAULT, cache);
    again.useFiles(files);
    again.load(new ByteArrayInputStream(saved.toByteArray()), parts).run();
    return again.store();
  }
}
