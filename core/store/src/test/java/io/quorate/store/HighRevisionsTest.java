package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.HistoryEntry;
import io.quorate.kv.KeyValue;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.MemoryChangeLog;
import io.quorate.kv.state.HistoryLoader;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.KvView;
import io.quorate.store.Segment.Place;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Stores whose revisions are high, or far apart.
class HighRevisionsTest {
  private static final int KEYS = 500;
  private static final Bytes VALUE = Bytes.utf8("x".repeat(1000));
  private static final StoreOptions SMALL = new StoreOptions(4096, 4096, 1 << 16, 1 << 20, 0);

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

  /// The last page of a file has changes from both sides of a jump. A copy has other pages.
  @ParameterizedTest
  @ValueSource(longs = {3_000_000_000L, 7_000_000_000L})
  void a_cleaned_file_spans_no_more_revisions_than_earlier_releases_can_read(long jump)
      throws IOException {
    for (int overwritten = 20; overwritten < 30; overwritten++) {
      KvStateMachine state =
          new KvStateMachine(SMALL, PageMemory.withCaches(PageMemory.DEFAULT_CACHE_BYTES));
      TestFiles files = new TestFiles(new MemoryDisk());
      state.useFiles(files);
      IntStream.range(0, 7 + overwritten).forEach(i -> put(state, "old" + Math.min(i, 6)));
      state.apply(1, KvCodec.encode(new Command.SkipRevisions(jump)));
      IntStream.range(0, 30).forEach(i -> put(state, "new" + i));
      state.log().flush();
      state.log().finish(state.log().segments().getLast());
      files.finish();
      maintain(state, files);

      assertThat(state.status().cleanedFiles()).isPositive();
      assertThat(state.log().segments()).allMatch(each -> each.admits(each.lastPageRevision()));
      assertThat(state.store().view().changes(jump, Long.MAX_VALUE)).hasSize(30);
      assertThat(state.log().save().files())
          .noneMatch(part -> files.released.contains(part.file()));
    }
  }

  @Test
  void a_wider_file_of_an_earlier_release_gets_its_index_back_and_is_replaced() throws IOException {
    long[] revisions = {2, 3, 3_000_000_000L};
    TestFiles files = new TestFiles(new MemoryDisk());
    StateFile file = files.create();
    KeyTree keys = new KeyTree();
    for (long revision : revisions) {
      KeyValue kv = new KeyValue(Bytes.utf8("key" + revision), VALUE, revision, revision, 1, 0);
      Place.append(file, OpenPage.of(List.of(new LoggedChange(kv, 0, 0, 0))).content());
      keys.restore(kv, 0);
    }
    StateFile.Part part = file.sync();

    PageIndex index = LostIndex.restore(part, 3, Optional.empty());
    assertThat(IntStream.range(0, 3).mapToLong(index::revision).toArray()).isEqualTo(revisions);

    StoredChangeLog log =
        new StoredChangeLog(SMALL, PageMemory.withCaches(PageMemory.DEFAULT_CACHE_BYTES), files);
    log.restore(List.of(log.storedSegment(index, new Segment.Stored(part, 3, null))));
    log.replaceFile(log.segments().getFirst());
    log.maintain(keys);
    files.finish();
    assertThat(log.segments()).map(Segment::firstRevision).containsExactly(2L, 3_000_000_000L);
    assertThat(files.released).containsExactly(file);
  }

  private static void put(KvStateMachine state, String key) {
    state.apply(1, KvCodec.encode(new Command.Put(Bytes.utf8(key), VALUE.slice(0, 400))));
  }

  private static void maintain(KvStateMachine state, TestFiles files) {
    while (state.runMaintenance() || files.proceed()) {}
  }

  private static KvStore fill(HistoryLoader loader, long first) throws MalformedSnapshotException {
    for (long revision = first; revision < first + KEYS; revision++) {
      Bytes key = Bytes.utf8("key" + revision);
      loader.add(new HistoryEntry(new KeyValue(key, VALUE, revision, revision, 1, 0), 0));
    }
    return loader.finish(first + KEYS, -1);
  }
}
