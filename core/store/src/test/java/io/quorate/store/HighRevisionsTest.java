package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.HistoryEntry;
import io.quorate.kv.KeyValue;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.MemoryChangeLog;
import io.quorate.kv.state.HistoryLoader;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.KvView;
import io.quorate.store.Segment.Place;
import io.quorate.wal.memory.MemoryDisk;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// Scans that begin far below the first revision of a store.
class HighRevisionsTest {
  private static final int KEYS = 500;
  private static final Bytes VALUE = Bytes.utf8("x".repeat(1000));

  static final long[] FIRSTS = {
    2, (1L << 31) - 100, (1L << 31) + 1, 3_000_000_000L, 1L << 32, 7_000_000_000L, (1L << 53) - 100
  };

  @ParameterizedTest
  @FieldSource("FIRSTS")
  void backups_watches_and_hashes_see_all_versions(long first) throws Exception {
    KvStateMachine state =
        new KvStateMachine(
            StoreOptions.LOADING, PageMemory.withCaches(PageMemory.DEFAULT_CACHE_BYTES));
    state.useFiles(new TestFiles(new MemoryDisk()));
    state.load(loader -> fill(loader, first));
    KvView paged = state.store().view();
    KvView inMemory = fill(new HistoryLoader(new KeyTree(), new MemoryChangeLog()), first).view();

    assertThat(paged.loggedVersions()).toIterable().hasSize(KEYS);
    assertThat(paged.changes(1, Long.MAX_VALUE)).hasSize(KEYS);
    assertThat(paged.hash(0)).isEqualTo(inMemory.hash(0));
  }

  @ParameterizedTest
  @FieldSource("FIRSTS")
  void an_index_finds_pages_at_any_distance(long second) throws IOException {
    PageIndex written = new PageIndex(1, 3);
    long[] revisions = {1, second, second + 10};
    for (int i = 0; i < revisions.length; i++) {
      written.set(i, revisions[i], 0);
      written.place(i, new Place(100 * i, 100));
    }
    PageIndex index = PageIndex.decode(written.encode(3));

    assertThat(index.find(second - 1, 7, 3)).isZero();
    assertThat(index.find(second + 9, 7, 3)).isEqualTo(1);
    assertThat(index.find(Long.MAX_VALUE, 0, 3)).isEqualTo(2);
  }

  private static KvStore fill(HistoryLoader loader, long first) throws MalformedSnapshotException {
    for (long revision = first; revision < first + KEYS; revision++) {
      Bytes key = Bytes.utf8("key" + revision);
      loader.add(new HistoryEntry(new KeyValue(key, VALUE, revision, revision, 1, 0), 0));
    }
    return loader.finish(first + KEYS, -1);
  }
}
