package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Age;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResult;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.KvView;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeRead;
import io.quorate.kv.tree.TreeRequest;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.testsupport.Seeds;
import io.quorate.wal.DiskFullException;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation;
import io.quorate.wal.snapshot.StateFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Stores with far more keys than their cache holds.
class PagedKeysTest {
  private static final StoreOptions OPTIONS = new StoreOptions(512, 2048, 64 << 10, 64 << 10, 0);
  private static final int PAGE_BYTES = 256 << 10;
  private static final MemoryTable MEMORY =
      MemoryTable.ofHeap(1L << 30).with(Share.CACHES, 128 << 10).with(Share.PAGES, PAGE_BYTES);

  private MemoryDisk disk;
  private TestFiles files;
  private KvStateMachine state;
  private KvStore model;
  private int reads;

  /// The view of a snapshot under way.
  private StateMachine.View begun;

  private StoreOptions options = OPTIONS;

  private void begin() throws IOException {
    disk = new MemoryDisk();
    disk.plan(operation -> {
      reads += operation.kind() == Operation.Kind.READ ? 1 : 0;
      return FaultPlan.Fault.NONE;
    });
    files = new TestFiles(disk);
    state = new KvStateMachine(options, new PageMemory(new MemoryAccounts(MEMORY)));
    state.useFiles(files);
    model = new KvStore();
  }

  private static Bytes key(int number) {
    return Bytes.utf8("key/%06d".formatted(number));
  }

  /// Only a command that is known to take long may read a file.
  private void apply(Command command) {
    int before = reads;
    boolean takesLong = state.store().takesLong(command) || state.store().needsPreparation();
    KvResult result = state.begin(0, KvCodec.encode(command)).complete();
    assertThat(takesLong || reads == before).as("%s waits for a disk", command).isTrue();
    assertThat(result).isEqualTo(model.apply(command));
  }

  private boolean maintain() {
    int before = reads;
    boolean isMore = state.runMaintenance();
    assertThat(reads).as("reads of the maintenance").isEqualTo(before);
    return isMore;
  }

  /// As a node does: with all background work, and the snapshots that are requested.
  private void settle() throws IOException {
    int snapshots = 0;
    for (boolean isBusy = true; isBusy; ) {
      isBusy = maintain() | files.proceed();
      if (files.requestedSnapshots > 0) {
        assertThat(++snapshots).as("snapshots without a command").isLessThan(1000);
        files.requestedSnapshots = 0;
        var _ = state.view().files();
        isBusy = true;
      }
    }
  }

  private void fill(int keys) throws IOException {
    fill(keys, Age.YOUNG);
  }

  private void fill(int keys, Age age) throws IOException {
    begin();
    apply(new Command.SkipRevisions(age.revision()));
    for (int i = 0; i < keys; i++) {
      apply(new Command.Put(key(i), key(i)));
      if (i % 100 == 0) {
        settle();
      }
    }
  }

  private void restart() throws IOException {
    StateMachine.View view = state.view();
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    view.saveTo(saved);
    reads = 0;
    state.load(new ByteArrayInputStream(saved.toByteArray()), view.files()).run();
    files.released.clear(); // the new state uses some of them
  }

  private List<StateFile.Part> keyFiles() {
    return state.log().keyFiles().files().stream().flatMap(it -> it.parts().stream()).toList();
  }

  private long keyFileBytes() {
    return keyFiles().stream().mapToLong(StateFile.Part::length).sum();
  }

  private void assertSameKeys() {
    assertThat(state.store().view().hash(0)).isEqualTo(model.view().hash(0));
  }

  @Test
  void random_commands_have_the_same_results_whenever_keys_are_written_and_evicted() {
    Seeds.of(1, 4, 6)
        .forEach(seed -> {
          PagedKeysTest ofSeed = new PagedKeysTest(); // seeds run at the same time
          ofSeed.fill(1500, Age.of(seed));
          ofSeed.files.version = seed % 4 == 0 ? ClusterVersion.INITIAL : ClusterVersion.LATEST;
          ofSeed.runRandomly(new SplittableRandom(seed));
          ofSeed.disk.plan(FaultPlan.NONE); // it keeps the state files reachable from their cleaner
        });
  }

  @Test
  void only_a_read_of_a_znode_that_is_known_to_take_long_reads_a_file() throws IOException {
    int znodes = 2000;
    begin();
    apply(new Command.AttachTreeSession(1, Bytes.EMPTY, 10, true));
    long attachment = state.store().revision();
    for (int i = 0; i < znodes; i++) {
      TreeChange create =
          new TreeChange.Create(
              "/node" + i, Optional.of(key(i)), List.of(Acl.OPEN), TreeChange.Mode.PERSISTENT, 0);
      List<TreeRequest> requests = List.of(new TreeRequest(List.of(create)));
      apply(new Command.ChangeTree(1, attachment, i, List.of(), requests, true));
      settle();
    }
    restart();

    SplittableRandom random = new SplittableRandom(1);
    int quickReads = 0;
    for (int i = 0; i < 5 * znodes; i++) {
      int number = random.nextInt(znodes) / (i % 2 == 0 ? 1 : 100); // some are read often
      String path = "/node" + number;
      int before = reads;
      boolean takesLong = state.store().nodes().takesLong(path, false);
      TreeRead.Data found = (TreeRead.Data) state.store().nodes().data(path, List.of());
      assertThat(takesLong || reads == before).as("%s waits for a disk", path).isTrue();
      assertThat(found.data()).contains(key(number));
      quickReads += takesLong ? 0 : 1;
      settle();
    }
    assertThat(quickReads).isBetween(znodes / 10, 4 * znodes);
  }

  private void runRandomly(SplittableRandom random) throws IOException {
    List<KvView[]> views = new ArrayList<>();
    files.whenIdleInPause = () -> write(random);
    for (int step = 0; step < 6000; step++) {
      apply(randomCommand(random));
      KvOperation.Range range =
          new KvOperation.Range(key(random.nextInt(3000)), key(random.nextInt(3000)));
      switch (random.nextInt(100)) {
        case 0, 1, 2, 3 -> {
          if (begun == null) {
            begun = state.view();
            files.isTakingSnapshot = true;
          } else {
            write(random);
            var _ = maintain();
          }
        }
        case 4 -> views.add(new KvView[] {state.store().view(), model.view()});
        case 5 -> assertThat(state.store().range(range)).isEqualTo(model.range(range));
        case 7 -> assertSameOldVersion(random);
        case 8 -> {
          long lease = 1 + random.nextInt(3);
          assertThat(state.store().keysOf(lease)).containsExactlyElementsOf(model.keysOf(lease));
        }
        case 6 -> {
          if (begun == null && random.nextInt(5) == 0) {
            restart();
          }
        }
        default -> {
          var _ = random.nextBoolean() ? maintain() : files.proceed();
        }
      }
    }
    write(random);
    settle();
    assertSameKeys();
    views.forEach(pair -> assertThat(pair[0].count()).isEqualTo(pair[1].count()));
    assertThat(views.getFirst()[0].hash(0)).isEqualTo(views.getFirst()[1].hash(0));
    while (model.continueCompaction()) {}
    assertThat(state.store().bytesInUse()).isEqualTo(model.bytesInUse());
  }

  private void assertSameOldVersion(SplittableRandom random) {
    KvOperation.Range range =
        new KvOperation.Range(
            key(random.nextInt(3)),
            Bytes.EMPTY,
            0,
            Math.max(1, model.revision() - random.nextInt(3000)),
            SortOrder.NONE,
            SortTarget.KEY,
            false,
            false,
            false,
            0,
            0,
            0,
            0);
    assertThat(state.store().range(range)).isEqualTo(model.range(range));
  }

  /// The commands since the view was taken have changed the tree. The disk may be full.
  private void write(SplittableRandom random) {
    if (begun == null) {
      files.retry.run();
      return;
    }
    disk.limit(random.nextInt(8) == 0 ? disk.used() + random.nextInt(4000) : Long.MAX_VALUE);
    try {
      var _ = begun.files();
    } catch (DiskFullException _) {
      // The next snapshot writes these nodes, too.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    disk.limit(Long.MAX_VALUE);
    begun = null;
    files.isTakingSnapshot = false;
    state.log().releaseUnneeded();
    assertThat(keyFiles()).noneMatch(part -> files.released.contains(part.file()));
  }

  private Command randomCommand(SplittableRandom random) {
    int number = random.nextInt(List.of(3000, 3000, 50, 2).get(random.nextInt(4)));
    long lease = 1 + random.nextInt(3);
    int kind = random.nextInt(1000);
    if (kind < 2) {
      return new Command.Compact(
          Math.max(1, model.revision() - random.nextInt(random.nextBoolean() ? 100 : 3000)), false);
    }
    if (kind < 10) {
      return new Command.DeleteRange(key(number), key(number + random.nextInt(200)), false);
    }
    if (kind < 30) {
      return kind < 13 ? new Command.RevokeLease(lease) : new Command.GrantLease(lease, 10);
    }
    return kind < 200
        ? new Command.DeleteRange(key(number))
        : new Command.Put(key(number), key(kind), kind < 250 ? lease : 0, false, false, false);
  }

  @Test
  void the_end_of_a_lease_does_not_read_the_page_of_another_lease() throws IOException {
    for (int others = 1; others < 70; others++) {
      beginWithLeasesInFiles(others);
      for (int key = others; key < others + 3; key++) {
        apply(put(key, 2));
      }
      apply(new Command.RevokeLease(2));
    }
  }

  @Test
  void a_key_that_changes_its_lease_does_not_read_the_page_of_another_lease() throws IOException {
    for (int others = 1; others < 70; others++) {
      beginWithLeasesInFiles(others);
      apply(put(others + 1, 4));
      apply(put(others, 3));
    }
  }

  /// Lease 1 has so many keys, and lease 2 the next one. For some number, a page of the lease index
  /// begins with that key.
  private void beginWithLeasesInFiles(int keys) throws IOException {
    fill(300);
    files.version = ClusterVersion.LATEST;
    settle();
    for (long lease = 1; lease <= 4; lease++) {
      apply(new Command.GrantLease(lease, 10));
    }
    for (int i = 0; i < keys; i++) {
      apply(put(i, 1));
    }
    apply(put(keys, 2));
    apply(put(keys + 1, 2));
    restart();
    settle();
    state.log().keyFiles().cache().evictIf(_ -> true);
  }

  private static Command.Put put(int key, long lease) {
    return new Command.Put(key(key), Bytes.EMPTY, lease, false, false, false);
  }

  @Test
  void memory_and_the_reads_of_a_start_do_not_grow_with_the_keys() throws IOException {
    fill(30_000);
    assertThat(state.measureChangedPages() + state.store().residentMemory()).isLessThan(PAGE_BYTES);
    restart();
    int ofIndexes = state.status().files();
    assertThat(reads - ofIndexes).isLessThan(15);
    assertSameKeys();
  }

  /// The root is longer than a file here, and each snapshot that cleans a file writes it again.
  @Test
  void the_cleaning_of_an_idle_store_ends() throws IOException {
    options = new StoreOptions(256, 2048, 2400, 600, 0);
    fill(1000);
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 100; i++) {
      apply(new Command.Put(key(random.nextInt(1000)), key(i)));
      settle();
    }
    assertSameKeys();
  }

  @Test
  void a_put_to_a_random_key_does_not_rewrite_its_page() throws IOException {
    long asDeltas = bytesOfRandomPuts(ClusterVersion.LATEST);
    long asWholePages = bytesOfRandomPuts(ClusterVersion.INITIAL);

    assertThat(asDeltas).isLessThan(asWholePages / 3);
  }

  /// What a snapshot appends to the files of the keys after a few puts.
  private long bytesOfRandomPuts(ClusterVersion version) throws IOException {
    fill(10_000);
    files.version = version;
    restart();
    settle();
    long before = disk.used();
    for (int i = 0; i < 15; i++) {
      apply(new Command.Put(key(631 * i), Bytes.EMPTY));
    }
    var _ = state.view().files();
    long bytes = disk.used() - before;
    restart();
    assertSameKeys();
    return bytes;
  }

  @Test
  void a_key_is_read_from_two_pages_however_many_snapshots_have_changed_it() throws IOException {
    fill(20);
    files.version = ClusterVersion.LATEST;
    apply(new Command.Put(key(0), Bytes.wrap(new byte[4096])));
    apply(new Command.Put(key(1), Bytes.wrap(new byte[4096])));
    settle();
    for (int i = 0; i < 50; i++) {
      apply(new Command.Put(key(i % 20), Bytes.EMPTY));
      restart();
      settle();

      reads = 0;
      state.log().keyFiles().cache().evictIf(_ -> true);
      assertThat(state.store().keys().get(key(i % 20)).revision()).isEqualTo(model.revision());
      assertThat(reads).isBetween(1, 2);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void files_stay_small_although_keys_change_and_the_node_restarts(boolean isLatest)
      throws IOException {
    fill(2000);
    files.version = isLatest ? ClusterVersion.LATEST : ClusterVersion.INITIAL;
    restart();
    long bytes = keyFileBytes();
    for (int run = 0; run < 100; run++) {
      for (int i = 0; i < 20; i++) {
        apply(new Command.Put(key(97 * i), key(run)));
      }
      apply(new Command.Compact(model.revision(), false));
      settle();
      restart();
      assertThat(keyFileBytes()).isLessThan(4 * bytes);
      assertThat(keyFiles()).hasSizeLessThan(60);
    }
  }

  @Test
  void files_shrink_when_all_keys_are_deleted_and_compacted() throws IOException {
    fill(10_000);
    restart();
    long before = keyFileBytes();
    apply(new Command.DeleteRange(key(0), key(10_000), false));
    apply(new Command.Put(key(0), key(0)));
    apply(new Command.Compact(model.revision(), false));
    settle();
    assertThat(keyFileBytes()).isLessThan(before / 10);
  }

  /// A deleted file takes space until it is closed.
  @Test
  void a_long_view_keeps_no_file_open_that_was_written_after_it() throws IOException {
    fill(3000);
    restart();
    KvView view = state.store().view();
    files.created.clear();
    List<WeakReference<StateFile>> later = new ArrayList<>();
    for (int i = 0; i < 6000; i++) {
      apply(new Command.Put(key(i * 97 % 3000), Bytes.EMPTY));
      settle();
      keyFiles().stream()
          .map(StateFile.Part::file)
          .filter(files.created::remove)
          .forEach(file -> later.add(new WeakReference<>(file)));
    }
    files.released.clear();
    System.gc();
    assertThat(later).hasSizeGreaterThan(4 * keyFiles().size());
    assertThat(later).filteredOn(file -> file.get() != null).hasSizeLessThan(2 * keyFiles().size());
    assertThat(view.count()).isEqualTo(3000);
  }

  @Test
  void keys_that_are_left_in_a_deleted_file_are_cached() throws IOException {
    var _ = leaveKeysInDeletedFiles();

    assertThat(state.store().keys().get(key(1500))).isNotNull();
    settle();
    reads = 0;
    assertThat(state.store().keys().get(key(1500))).isNotNull();
    assertThat(reads).isZero();
  }

  @Test
  void an_idle_store_lets_go_of_deleted_files_that_are_reclaimed() throws IOException {
    List<WeakReference<StateFile>> deleted = leaveKeysInDeletedFiles();
    files.reclaimReleased();
    settle();

    files.created.clear();
    files.released.clear();
    System.gc();
    assertThat(deleted).isNotEmpty().allMatch(file -> file.refersTo(null));
    assertSameKeys();
  }

  /// A command copies the root while a snapshot moves all pages. The snapshot has read the root for
  /// itself, so the children of the copy do not learn their new places.
  private List<WeakReference<StateFile>> leaveKeysInDeletedFiles() throws IOException {
    fill(3000);
    restart();
    settle();
    List<WeakReference<StateFile>> before =
        keyFiles().stream().map(part -> new WeakReference<>(part.file())).toList();
    state.log().keyFiles().purge();
    StateMachine.View moving = state.view();
    apply(new Command.Put(key(0), Bytes.EMPTY));
    state.log().keyFiles().cache().evictIf(_ -> true);
    var _ = moving.files();
    settle();
    assertThat(before).allMatch(file -> files.released.contains(file.get()));
    return before;
  }

  @Test
  void a_compaction_waits_for_the_snapshot_that_frees_its_memory() throws IOException {
    fill(20_000);
    for (int i = 0; i < 20_000; i += 10) {
      apply(new Command.Put(key(i), Bytes.EMPTY));
    }
    restart();
    apply(new Command.Compact(model.revision(), false));

    while (state.runMaintenance() | files.proceed()) {}
    assertThat(state.store().isCompactionDone()).isFalse();
    assertThat(state.measureChangedPages()).isLessThan(PAGE_BYTES);
    settle();
    assertThat(state.store().isCompactionDone()).isTrue();
  }

  private void damage(StateFile.Part part, int at) {
    byte[] content = disk.content(part.file().name());
    content[at] ^= 1;
    disk.put(part.file().name(), content);
  }

  @Test
  void a_damaged_file_is_found_by_a_check_and_replaced_from_its_copy() throws IOException {
    fill(3000);
    for (int i = 0; i < 6; i++) {
      restart();
      StateFile.Part damaged = keyFiles().get(i % keyFiles().size());
      damage(damaged, (int) damaged.length() * i / 6);
      assertSameKeys();
      state.checkFiles(Optional.empty());
      settle();
      assertThat(files.released).contains(damaged.file());
      assertSameKeys();
    }
  }

  @Test
  void a_node_that_is_damaged_twice_is_not_trusted() throws IOException {
    fill(3000);
    restart();
    keyFiles().forEach(part -> disk.put(part.file().name(), new byte[0]));
    assertThatThrownBy(this::assertSameKeys).isInstanceOf(UncheckedIOException.class);
    assertThat(files.isUnusable).isTrue();
  }
}
