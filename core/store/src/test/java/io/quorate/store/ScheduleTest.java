package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.Compare.Operand;
import io.quorate.kv.Compare.Relation;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.state.KvStore;
import io.quorate.runtime.StateMachine;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.StateFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Background work that ends at an unlucky moment.
class ScheduleTest {
  private static final StoreOptions TINY = new StoreOptions(128, 50, 1024, 1 << 20, 0);

  private final MemoryDisk disk = new MemoryDisk();
  private final TestFiles files = new TestFiles(disk);
  private final StoredChangeLog log =
      new StoredChangeLog(TINY, PageMemory.withCaches(4 << 20), files);
  private final KvStore store = new KvStore(log);

  ScheduleTest() throws IOException {}

  private void put() {
    store.apply(new Command.Put(Bytes.utf8("a"), Bytes.wrap(new byte[60])));
  }

  /// All pages of the first file are written, but not its index, when it is replaced.
  @Test
  void a_file_is_replaced_only_when_nothing_more_is_written_to_it() {
    while (log.segments().size() < 2) {
      store.continueCompaction();
      files.finish();
      put();
    }
    store.apply(new Command.Compact(store.revision(), false));
    disk.limit(disk.used());
    while (store.continueCompaction()) {}
    files.finish();
    disk.limit(Long.MAX_VALUE);
    for (int i = 0; i < 100; i++) {
      put();
      store.continueCompaction();
      files.finish();
    }
    assertThat(log.segments()).allMatch(segment -> segment.isSealed() || !log.isComplete(segment));
  }

  /// Nothing is written afterwards.
  @Test
  void the_files_shrink_when_all_keys_are_deleted_and_compacted() {
    StoreOptions options = new StoreOptions(4 << 10, 64 << 10, 1 << 20, 4 << 20, 0);
    KvStore large =
        new KvStore(new StoredChangeLog(options, PageMemory.withCaches(4 << 20), files));
    byte[] key = new byte[4000];
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 6000; i++) {
      random.nextBytes(key);
      large.apply(new Command.Put(Bytes.wrap(key.clone()), Bytes.EMPTY));
      large.continueCompaction();
      files.finish();
    }
    Bytes all = Bytes.wrap(new byte[1]);
    large.apply(new Command.DeleteRange(all, all, false));
    large.apply(new Command.Put(all, Bytes.EMPTY));
    large.apply(new Command.Compact(large.revision(), false));
    for (int i = 0; i < 1000; i++) {
      large.continueCompaction();
      files.finish();
    }
    assertThat(
            files.created.stream()
                .filter(file -> !files.released.contains(file))
                .mapToLong(file -> disk.content(file.name()).length)
                .sum())
        .isLessThan(4 << 20);
  }

  /// Each compaction comes before the pass for the last one has ended.
  @Test
  void files_are_replaced_in_spite_of_frequent_compactions() {
    for (int i = 0; i < 2000; i++) {
      store.apply(new Command.Put(Bytes.utf8("key" + i), Bytes.EMPTY));
    }
    for (int i = 0; i < 3000; i++) {
      put();
      store.apply(new Command.Compact(store.revision(), false));
      store.continueCompaction();
      files.finish();
    }
    assertThat(log.segments().size()).isLessThan(200);
  }

  private static long bytes(StoredChangeLog log) {
    return log.segments().stream().mapToLong(Segment::bytes).sum();
  }

  /// A keyspace with few keys never fills a second segment with what it needs.
  @Test
  void the_last_segment_of_a_small_busy_store_is_cleaned() {
    StoredChangeLog log =
        new StoredChangeLog(
            new StoreOptions(128, 50, 100_000, 1 << 20, 0), PageMemory.withCaches(4 << 20), files);
    KvStore store = new KvStore(log);
    for (int i = 0; i < 5000; i++) {
      store.apply(new Command.Put(Bytes.utf8("a"), Bytes.wrap(new byte[60])));
      if (i % 100 == 0) {
        store.apply(new Command.Compact(store.revision(), false));
      }
      store.continueCompaction();
      files.finish();
      assertThat(bytes(log)).isLessThan(60_000);
    }
  }

  /// Copies go through everything once, and would displace what clients read.
  @Test
  void what_is_only_copied_does_not_get_into_the_cache() {
    StoredChangeLog log = new StoredChangeLog(TINY, PageMemory.withCaches(4000), files);
    KvStore store = new KvStore(log);
    for (int i = 0; i < 500; i++) {
      Bytes key = Bytes.utf8(i % 5 == 0 ? "key" + i : "key");
      store.apply(new Command.Put(key, Bytes.wrap(new byte[60])));
      store.continueCompaction();
      files.finish();
    }
    List<Segment> before = List.copyOf(log.segments());
    long inMemory = pagesInMemory(before);
    store.apply(new Command.Compact(store.revision(), false));
    while (log.segments().contains(before.getFirst())) {
      store.continueCompaction();
      files.finish();
    }
    assertThat(pagesInMemory(before)).isLessThanOrEqualTo(inMemory);
    assertThat(LongStream.rangeClosed(1, store.revision()))
        .noneMatch(revision -> log.cached().contains(revision, 0));
  }

  private static long pagesInMemory(List<Segment> segments) {
    return segments.stream()
        .mapToLong(
            segment -> IntStream.range(0, segment.count()).filter(segment::isInMemory).count())
        .sum();
  }

  @Test
  void files_are_replaced_soon_after_a_full_disk_has_room_again() {
    for (int i = 0; i < 500; i++) {
      Bytes key = Bytes.utf8(i % 5 == 0 ? "key" + i : "key");
      store.apply(new Command.Put(key, Bytes.wrap(new byte[60])));
      store.continueCompaction();
      files.finish();
    }
    long before = bytes(log);
    store.apply(new Command.Compact(store.revision(), false));
    disk.limit(disk.used());
    while (store.continueCompaction()) {}
    files.finish();
    disk.limit(Long.MAX_VALUE);
    put();
    put();
    store.apply(new Command.Compact(store.revision(), false));
    while (store.continueCompaction()) {}
    files.finish();
    store.continueCompaction();
    assertThat(bytes(log)).isLessThan(before / 2);
  }

  /// The first files have a needed change here and there, and the others have none.
  @Test
  void a_full_disk_gets_rid_of_files_without_needed_changes() {
    for (int i = 0; i < 500; i++) {
      Bytes key = Bytes.utf8(i % 5 == 0 && i < 100 ? "key" + i : "key");
      store.apply(new Command.Put(key, Bytes.wrap(new byte[60])));
      store.continueCompaction();
      files.finish();
    }
    int before = log.segments().size();
    store.apply(new Command.Compact(store.revision(), false));
    disk.limit(disk.used());
    for (int i = 0; i < 3; i++) {
      while (store.continueCompaction()) {}
      files.finish();
    }
    assertThat(log.segments().size()).isLessThan(before / 2);
  }

  /// A state machine that no node hosts has no files.
  @Test
  void a_store_without_files_can_be_restored() throws IOException {
    KvStateMachine large = new KvStateMachine(StoreOptions.DEFAULT, PageMemory.withCaches(4 << 20));
    for (int i = 0; i < 3; i++) {
      large.store().apply(new Command.Put(Bytes.utf8("a" + i), Bytes.wrap(new byte[1 << 20])));
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    large.view().writeTo(out);
    large.load(new ByteArrayInputStream(out.toByteArray()), List.of()).run();
    assertThat(large.store().continueCompaction()).isFalse();
  }

  /// Has a hundred keys, whose values are in files.
  private KvStore storeWithoutCachedValues() {
    KvStore store = new KvStore(new StoredChangeLog(TINY, PageMemory.withCaches(0), files));
    for (int i = 0; i < 100; i++) {
      store.apply(new Command.Put(Bytes.utf8("key" + i), Bytes.wrap(new byte[60])));
    }
    store.continueCompaction();
    files.finish();
    store.continueCompaction();
    return store;
  }

  @Test
  void a_txn_that_sorts_keys_by_value_reads_the_values() {
    KvStore store = storeWithoutCachedValues();
    KvOperation.Range sorted =
        new KvOperation.Range(
            Bytes.utf8("key"),
            Bytes.utf8("kez"),
            0,
            0,
            SortOrder.ASCEND,
            SortTarget.VALUE,
            false,
            true,
            false,
            0,
            0,
            0,
            0);
    Command.Put put = new Command.Put(Bytes.utf8("a"), Bytes.EMPTY);
    assertThat(store.takesLong(new Command.Txn(List.of(), List.of(sorted, put), List.of())))
        .isTrue();
  }

  /// Kubernetes sends such txns all the time: a put if the key is unchanged, else a get.
  @Test
  void a_txn_needs_only_the_values_of_the_branch_that_runs() {
    KvStore store = storeWithoutCachedValues();
    KvOperation.Range get = new KvOperation.Range(Bytes.utf8("key0"));
    KeyValue old = ((KvResponse.Range) store.view().range(get)).kvs().getFirst();
    assertThat(store.takesLong(updateIf(old, new Operand.ModRevision(old.modRevision()))))
        .isFalse();
    assertThat(store.takesLong(updateIf(old, new Operand.ModRevision(1 << 20)))).isTrue();
    assertThat(store.takesLong(updateIf(old, new Operand.Value(old.value())))).isTrue();
    Command.Txn putEither =
        new Command.Txn(
            List.of(
                new Compare(old.key(), Relation.EQUAL, new Operand.Value(old.value())),
                new Compare(old.key(), Relation.EQUAL, new Operand.Version(9))),
            List.of(new Command.Put(old.key(), Bytes.EMPTY)),
            List.of(new Command.Put(old.key(), Bytes.EMPTY)));
    assertThat(store.takesLong(putEither)).as("the value cannot change the result").isFalse();
  }

  private static Command.Txn updateIf(KeyValue old, Operand operand) {
    return new Command.Txn(
        List.of(new Compare(old.key(), Relation.EQUAL, operand)),
        List.of(new Command.Put(old.key(), Bytes.EMPTY)),
        List.of(new KvOperation.Range(old.key())));
  }

  /// What is obsolete is still in the log, and counted for the quota otherwise.
  @Test
  void a_restored_store_has_no_obsolete_versions() throws IOException {
    KvStateMachine state =
        new KvStateMachine(
            new StoreOptions(128, 50, 1 << 20, 1 << 20, 0), PageMemory.withCaches(0));
    state.useFiles(files);
    for (int i = 0; i < 1000; i++) {
      state.store().apply(new Command.Put(Bytes.utf8("a"), Bytes.wrap(new byte[60])));
    }
    state.store().apply(new Command.Compact(state.store().revision(), false));
    while (state.store().continueCompaction()) {}
    files.finish();
    long before = state.store().bytesInUse();
    StateMachine.View view = state.view();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    view.saveTo(out);
    state.load(new ByteArrayInputStream(out.toByteArray()), view.files()).run();
    assertThat(state.store().bytesInUse()).isEqualTo(before);
  }

  /// Each run makes less obsolete than is worth a replacement.
  @Test
  void files_do_not_grow_with_each_restart() throws IOException {
    KvStateMachine state =
        new KvStateMachine(new StoreOptions(128, 50, 8192, 512, 0), PageMemory.withCaches(0));
    state.useFiles(files);
    long bytes = 0;
    for (int run = 0; run < 300; run++) {
      for (int i = 0; i < 20; i++) {
        Bytes key = Bytes.utf8("key" + (run < 50 ? 20 * run : 0) + i);
        state.store().apply(new Command.Put(key, Bytes.wrap(new byte[600])));
        while (state.store().continueCompaction()) {}
        files.finish();
      }
      state.store().apply(new Command.Compact(state.store().revision(), false));
      while (state.store().continueCompaction()) {}
      files.finish();
      StateMachine.View view = state.view();
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      view.saveTo(out);
      bytes = view.files().stream().mapToLong(StateFile.Part::length).sum();
      state.load(new ByteArrayInputStream(out.toByteArray()), view.files()).run();
    }
    assertThat(bytes).isLessThan(3 * state.store().bytesInUse());
  }

  /// Each run begins another file for the keys.
  @Test
  void the_files_of_the_keys_do_not_grow_with_each_restart() throws IOException {
    StoreOptions options = new StoreOptions(128, 50, 1024, 8192, 0);
    KvStateMachine state = new KvStateMachine(options, PageMemory.withCaches(0));
    state.useFiles(files);
    for (int run = 0; run < 200; run++) {
      for (int i = 0; i < 40; i++) {
        state.store().apply(new Command.Put(Bytes.utf8("key"), Bytes.wrap(new byte[60])));
        state.store().apply(new Command.Compact(state.store().revision(), false));
        while (state.store().continueCompaction()) {}
        files.finish();
      }
      StateMachine.View view = state.view();
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      view.saveTo(out);
      assertThat(view.files().stream().mapToLong(StateFile.Part::length).sum())
          .isLessThan(options.changedKeyBytes());
      state.load(new ByteArrayInputStream(out.toByteArray()), view.files()).run();
    }
  }

  /// To look at all keys of a range would take long on the node's thread.
  @Test
  void a_limited_range_needs_few_values() {
    KvStore store = storeWithoutCachedValues();
    Command.Put put = new Command.Put(Bytes.utf8("a"), Bytes.EMPTY);
    store.apply(put);
    store.apply(new Command.Put(Bytes.utf8("b"), Bytes.EMPTY));
    KvOperation.Range first = new KvOperation.Range(Bytes.utf8("a"), Bytes.utf8("z"), 1, 0);
    assertThat(store.takesLong(new Command.Txn(List.of(), List.of(first, put), List.of())))
        .isFalse();
  }

  /// The cache has room for all pages, but must not keep the files open. Nor must the last view.
  @Test
  void the_space_of_a_replaced_file_is_freed() throws InterruptedException {
    for (int i = 0; i < 200; i++) {
      put();
      store.continueCompaction();
      files.finish();
    }
    store.apply(new Command.Compact(store.revision(), false));
    while (store.continueCompaction()) {}
    files.finish();
    store.continueCompaction();
    assertThat(store.view().compactRevision()).isEqualTo(store.revision());
    files.finish();
    store.continueCompaction();
    assertThat(files.released).hasSizeGreaterThan(10);
    int needed = files.created.size() - files.released.size();
    files.created.clear();
    files.released.clear();
    for (int i = 0; i < 100 && disk.open().size() > needed; i++) {
      System.gc();
      Thread.sleep(10);
    }
    assertThat(disk.open()).hasSize(needed);
  }
}
