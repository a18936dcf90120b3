package io.quorate.wal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.wal.Disk;
import io.quorate.wal.DiskFile;
import io.quorate.wal.DiskFullException;
import io.quorate.wal.FileDisk;
import io.quorate.wal.WriteMeter;
import io.quorate.wal.memory.CrashOutcome;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation;
import io.quorate.wal.memory.Operation.Kind;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // all files share a buffer
class StateFileTest {
  private static final long GROUP = 3;

  private final MemoryDisk disk = new MemoryDisk();

  private StateFile create() throws IOException {
    return SnapshotStore.open(disk).createFile(GROUP);
  }

  private static Bytes page(int length) {
    byte[] page = new byte[length];
    new SplittableRandom(length).nextBytes(page);
    return Bytes.wrap(page);
  }

  /// Before they are written, when they are written, and when the file was opened again.
  @Test
  void pages_of_any_length_are_read_as_they_were_appended() throws IOException {
    StateFile file = create();
    int full = Block.BODY_BYTES_MAX;
    Map<Long, Bytes> pages = new TreeMap<>();
    for (int length : new int[] {0, 1, 4096, full - 1, full, full + 1, 3 * full + 7, 20}) {
      pages.put(file.append(page(length).asBuffer()), page(length));
      assertRead(file, pages);
    }
    StateFile.Part part = file.sync();
    assertRead(file, pages);
    assertRead(StateFile.open(disk, part.reference()).file(), pages);
  }

  private static void assertRead(StateFile file, Map<Long, Bytes> pages) throws IOException {
    for (Map.Entry<Long, Bytes> page : pages.entrySet()) {
      assertThat(file.read(page.getKey(), page.getValue().length())).isEqualTo(page.getValue());
    }
  }

  @Test
  void small_pages_are_written_together_and_synced_after_each_mebibyte() throws IOException {
    StateFile file = create();
    for (int i = 0; i < 1000; i++) {
      file.append(page(4096).asBuffer());
    }
    assertThat(disk.count(Kind.WRITE)).isBetween(30, 40);
    assertThat(disk.count(Kind.SYNC)).isEqualTo(3);
  }

  @Test
  void a_page_is_read_with_one_operation() throws IOException {
    StateFile file = create();
    long offset = file.append(page(4096).asBuffer());
    file.sync();
    List<Operation> reads = new ArrayList<>();
    disk.plan(operation -> {
      reads.add(operation);
      return FaultPlan.Fault.NONE;
    });
    file.read(offset, 4096);
    assertThat(reads).hasSize(1);
  }

  @Test
  void what_was_synced_survives_a_power_failure() throws IOException {
    StateFile file = create();
    long offset = file.append(page(5000).asBuffer());
    StateFile.Part part = file.sync();
    file.append(page(700).asBuffer());
    for (int seed = 0; seed < 20; seed++) {
      MemoryDisk left = disk.afterCrash(CrashOutcome.random(new SplittableRandom(seed)));
      assertThat(StateFile.open(left, part.reference()).file().read(offset, 5000))
          .isEqualTo(page(5000));
    }
  }

  @Test
  void every_altered_bit_is_detected() throws IOException {
    StateFile file = create();
    file.append(page(10).asBuffer());
    long offset = file.append(page(20).asBuffer());
    file.sync();
    byte[] good = disk.content(file.name());
    for (int bit = 8 * (int) offset; bit < 8 * good.length; bit++) {
      byte[] bad = good.clone();
      bad[bit / 8] ^= (byte) (1 << (bit % 8));
      disk.put(file.name(), bad);
      assertThatThrownBy(() -> file.read(offset, 20))
          .as("bit %d", bit)
          .isInstanceOf(DamagedSnapshotException.class)
          .hasMessageContaining(file.name());
    }
  }

  @Test
  void a_page_is_only_read_from_its_own_place_with_its_own_length() throws IOException {
    StateFile file = create();
    long offset = file.append(page(100).asBuffer());
    for (int synced = 0; synced < 2; synced++) {
      for (long other : new long[] {Long.MIN_VALUE, -1, 1, 112, 1 << 20, Long.MAX_VALUE / 2}) {
        assertThatThrownBy(() -> file.read(other, 100))
            .isInstanceOf(DamagedSnapshotException.class);
      }
      assertThatThrownBy(() -> file.read(offset, 99)).isInstanceOf(DamagedSnapshotException.class);
      assertThatThrownBy(() -> file.read(offset, 101)).isInstanceOf(DamagedSnapshotException.class);
      file.sync();
    }
  }

  @Test
  void a_full_disk_loses_nothing_that_was_appended() throws IOException {
    StateFile file = create();
    long first = file.append(page(100 << 10).asBuffer());
    disk.limit(10 << 10);
    assertThatThrownBy(() -> file.append(page(90 << 10).asBuffer()))
        .isInstanceOf(DiskFullException.class);
    assertThat(file.read(first, 100 << 10)).isEqualTo(page(100 << 10));
    disk.limit(Long.MAX_VALUE);
    long second = file.append(page(90 << 10).asBuffer());
    file.sync();
    assertRead(file, Map.of(first, page(100 << 10), second, page(90 << 10)));
  }

  /// What is on the disk after a failed sync is unknown, whatever a later one says.
  @Test
  void nothing_is_written_after_a_failed_sync() throws IOException {
    StateFile file = create();
    file.append(page(10).asBuffer());
    disk.plan(FaultPlan.failOnce(operation -> operation.kind() == Kind.SYNC));
    assertThatThrownBy(file::sync).isInstanceOf(IOException.class);
    assertThatThrownBy(file::sync).hasMessageContaining("cannot be written any more");
    assertThatThrownBy(() -> file.append(ByteBuffer.allocate(1)))
        .hasMessageContaining("cannot be written any more");
  }

  @Test
  void a_file_of_an_earlier_run_is_only_read() throws IOException {
    StateFile file = create();
    file.append(page(10).asBuffer());
    StateFile opened = StateFile.open(disk, file.sync().reference()).file();
    assertThatThrownBy(() -> opened.append(ByteBuffer.allocate(1)))
        .hasMessageContaining("cannot be written any more");
  }

  @Test
  void threads_read_while_another_one_appends(@TempDir Path folder) throws Exception {
    try (FileDisk real = FileDisk.openWithoutSyncs(folder);
        ExecutorService threads = Executors.newFixedThreadPool(2)) {
      StateFile file = SnapshotStore.open(real).createFile(GROUP);
      List<Future<?>> reads = new ArrayList<>();
      for (int i = 0; i < 3000; i++) {
        int length = 1 + i % 5000;
        long offset = file.append(page(length).asBuffer());
        reads.add(
            threads.submit(() -> {
              assertThat(file.read(offset, length)).isEqualTo(page(length));
              return true;
            }));
      }
      for (Future<?> read : reads) {
        read.get();
      }
    }
  }

  @Test
  void one_buffer_serves_all_files_that_take_turns() throws IOException {
    Set<Object> buffers = Collections.newSetFromMap(new IdentityHashMap<>());
    DiskFile target = disk.create("file");
    DiskFile observed =
        (DiskFile)
            Proxy.newProxyInstance(
                DiskFile.class.getClassLoader(),
                new Class<?>[] {DiskFile.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("write")) {
                    buffers.add(((ByteBuffer) arguments[0]).array());
                  }
                  return method.invoke(target, arguments);
                });
    Disk creating =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (_, method, arguments) ->
                    method.getName().equals("create") ? observed : method.invoke(disk, arguments));
    List<StateFile> files = new ArrayList<>();
    for (int number = 1; number <= 4; number++) {
      files.add(StateFile.create(creating, GROUP, number, new WriteMeter()));
      for (int i = 0; i < 50; i++) {
        files.getLast().append(page(4096).asBuffer());
      }
      var _ = files.getLast().sync();
      if (number == 1) {
        buffers.clear();
      }
    }
    assertThat(disk.count(Kind.WRITE)).isGreaterThan(4);
    assertThat(buffers).hasSize(1);
  }

  /// Two pages do not fit into the buffer, so each one overwrites the one that is being read.
  @Test
  void a_page_is_read_while_its_buffer_is_used_again(@TempDir Path folder) throws Exception {
    record Appended(long offset, Bytes page) {}
    List<Bytes> pages = List.of(page(100_000), page(100_001), page(100_002));
    try (FileDisk real = FileDisk.openWithoutSyncs(folder);
        ExecutorService threads = Executors.newFixedThreadPool(3)) {
      StateFile file = SnapshotStore.open(real).createFile(GROUP);
      AtomicReference<Appended> last =
          new AtomicReference<>(
              new Appended(file.append(pages.getLast().asBuffer()), pages.getLast()));
      AtomicBoolean isAppending = new AtomicBoolean(true);
      Callable<Boolean> reader =
          () -> {
            boolean isEqual = true;
            while (isEqual && isAppending.get()) {
              Appended wanted = last.get();
              isEqual = file.read(wanted.offset, wanted.page.length()).equals(wanted.page);
            }
            return isEqual;
          };
      List<Future<Boolean>> readers =
          Stream.generate(() -> threads.submit(reader)).limit(3).toList();
      try {
        for (int i = 0; i < 500; i++) {
          Bytes page = pages.get(i % pages.size());
          last.set(new Appended(file.append(page.asBuffer()), page));
        }
      } finally {
        isAppending.set(false);
      }
      for (Future<Boolean> each : readers) {
        assertThat(each.get()).isTrue();
      }
    }
  }

  @Test
  void a_buffer_is_not_used_again_before_the_disk_has_room_for_its_pages() throws IOException {
    StateFile file = create();
    Map<Long, Bytes> pages = new TreeMap<>();
    for (int length = 50_000; length < 50_020; length++) {
      disk.limit(disk.used() + 10_000);
      try {
        pages.put(file.append(page(length).asBuffer()), page(length));
      } catch (DiskFullException _) {
        disk.limit(Long.MAX_VALUE);
        assertRead(file, pages);
        pages.put(file.append(page(length).asBuffer()), page(length));
      }
      assertRead(file, pages);
    }
    disk.limit(Long.MAX_VALUE);
    assertRead(StateFile.open(disk, file.sync().reference()).file(), pages);
  }

  // ---- deleting

  /// The disk frees the space of large files in steps, which must not reach those who read.
  @Test
  void a_deleted_file_can_still_be_read(@TempDir Path folder) throws IOException {
    try (FileDisk real = FileDisk.openWithoutSyncs(folder)) {
      SnapshotStore store = SnapshotStore.open(real);
      StateFile file = store.createFile(GROUP);
      Map<Long, Bytes> pages = new TreeMap<>();
      for (int length = 3 << 20; length < (3 << 20) + 3; length++) {
        pages.put(file.append(page(length).asBuffer()), page(length));
      }
      file.sync();
      store.deleteFile(file.name());
      store.deleteFile(file.name());
      assertThat(real.list()).containsExactly("lock");
      assertRead(file, pages);
    }
  }

  /// No garbage collection is due, because the test needs little memory.
  @Test
  void the_space_of_large_deleted_files_becomes_free(@TempDir Path folder) throws Exception {
    try (FileDisk real = FileDisk.openWithoutSyncs(folder)) {
      SnapshotStore store = SnapshotStore.open(real);
      String name = createWith(store, 65 << 20);
      store.deleteFile(name);
      assertThat(real.unfreed()).isGreaterThan(64 << 20);
      for (int i = 0; i < 1000 && real.unfreed() > 0; i++) {
        Thread.sleep(10);
      }
      assertThat(real.unfreed()).isZero();
    }
  }

  @Test
  void many_deleted_files_ask_for_a_collection_however_small_they_are(@TempDir Path folder)
      throws Exception {
    try (FileDisk real = FileDisk.openWithoutSyncs(folder)) {
      AtomicInteger collections = new AtomicInteger();
      DeletedFiles deleted =
          new DeletedFiles(
              real, _ -> new Thread(() -> {}, "collection-" + collections.incrementAndGet()));
      List<DiskFile> files = new ArrayList<>();
      for (int i = 0; i < DeletedFiles.FILES_MAX; i++) {
        deleted.free();
        files.add(real.create("file"));
        real.delete("file");
      }
      assertThat(collections).hasValue(0);
      deleted.free();
      assertThat(collections).hasValue(1);
      assertThat(real.descriptors()).isEqualTo(DeletedFiles.FILES_MAX);

      for (DiskFile file : files) {
        file.close();
      }
      assertThat(real.unfreedFiles()).isZero();
      assertThat(real.descriptors()).isZero();
    }
  }

  @Test
  void the_space_is_freed_later_if_no_thread_can_be_started(@TempDir Path folder) throws Exception {
    try (FileDisk real = FileDisk.openWithoutSyncs(folder)) {
      real.delete(createWith(SnapshotStore.open(real), 65 << 20));
      AtomicInteger attempts = new AtomicInteger();
      DeletedFiles deleted =
          new DeletedFiles(
              real,
              _ -> {
                attempts.incrementAndGet();
                throw new OutOfMemoryError("unable to create native thread");
              });
      deleted.free();
      deleted.free();
      assertThat(attempts).hasValue(2);
    }
  }

  private static String createWith(SnapshotStore store, int bytes) throws IOException {
    StateFile file = store.createFile(GROUP);
    Bytes page = page(1 << 20);
    for (int i = 0; i < bytes >> 20; i++) {
      file.append(page.asBuffer());
    }
    file.sync();
    return file.name();
  }

  @Test
  void a_file_is_closed_when_nobody_can_read_it_any_more() throws Exception {
    WeakReference<StateFile> file = new WeakReference<>(create());
    assertThat(disk.open()).hasSize(1);
    for (int i = 0; i < 1000 && !disk.open().isEmpty(); i++) {
      System.gc();
      Thread.sleep(10);
    }
    assertThat(file.get()).isNull();
    assertThat(disk.open()).isEmpty();
  }
}
