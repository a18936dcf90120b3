package io.quorate.wal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.wal.Disk;
import io.quorate.wal.FileDisk;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.MemoryDisk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PinnedFilesTest {
  private static final long FILE_BYTES = 64 << 20;
  private static final Bytes PAGE = Bytes.utf8("page");

  private long now;
  private final PinnedFiles pinned = new PinnedFiles(() -> now);
  private final List<File> files = new ArrayList<>();
  private final List<File> reclaimed = new ArrayList<>();

  private final class File implements PinnedFiles.Pin {
    private final long group;
    private long bytes = FILE_BYTES;

    File(long group) {
      this.group = group;
    }

    @Override
    public long group() {
      return group;
    }

    @Override
    public long bytes() {
      return bytes;
    }

    @Override
    public void reclaim() {
      reclaimed.add(this);
    }
  }

  private List<File> delete(long group, int count) {
    for (int i = 0; i < count; i++) {
      files.add(new File(group));
      pinned.opened("file", files.getLast());
      pinned.deleted("file");
    }
    return List.copyOf(files.subList(files.size() - count, files.size()));
  }

  private static long roomFor(int files) {
    return PinnedFiles.RESERVED_BYTES + files * FILE_BYTES;
  }

  @Test
  void a_reader_may_pin_gigabytes_while_the_disk_has_room() {
    delete(1, 96);
    assertThat(pinned.exceedBounds(Long.MAX_VALUE)).isFalse();
    assertThat(pinned.exceedBounds(roomFor(32))).isFalse();
    assertThat(pinned.exceedBounds(roomFor(31))).isTrue();
  }

  @Test
  void the_group_that_pins_most_loses_its_oldest_files() {
    delete(1, 2);
    List<File> largest = delete(2, 8);
    delete(3, 1);
    pinned.enforceBounds(roomFor(1), () -> {});
    assertThat(reclaimed).isEqualTo(largest.subList(0, 2));
    assertThat(pinned.reclaimedBytes()).isEqualTo(2 * FILE_BYTES);
  }

  @Test
  void the_bound_is_for_all_groups_together() {
    for (int group = 0; group < 300; group++) {
      delete(group, 1);
    }
    pinned.enforceBounds(roomFor(20), () -> {});
    assertThat(pinned.bytes()).isEqualTo(240 * FILE_BYTES);
  }

  @Test
  void no_reader_loses_for_files_that_are_garbage() {
    delete(1, 2);
    List<File> garbage = delete(1, 9);
    pinned.enforceBounds(roomFor(1), () -> garbage.forEach(file -> file.bytes = 0));
    assertThat(reclaimed).isEmpty();
  }

  @Test
  void old_files_are_reclaimed_however_much_room_there_is() {
    List<File> old = delete(1, 1);
    now += PinnedFiles.AGE_MAX.toNanos();
    delete(2, 5);
    assertThat(pinned.exceedBounds(Long.MAX_VALUE)).isFalse();
    now++;
    assertThat(pinned.exceedBounds(Long.MAX_VALUE)).isTrue();
    pinned.enforceBounds(Long.MAX_VALUE, () -> {});
    assertThat(reclaimed).isEqualTo(old);
  }

  private static StateFile withPage(SnapshotStore store) throws IOException {
    StateFile file = store.createFile(1);
    file.append(PAGE.asBuffer());
    file.sync();
    return file;
  }

  @Test
  void a_full_disk_closes_only_the_deleted_files_whose_owners_allow_it(@TempDir Path folder)
      throws Exception {
    try (FileDisk real = FileDisk.openWithoutSyncs(folder)) {
      AtomicLong usable = new AtomicLong(Long.MAX_VALUE);
      SnapshotStore store = SnapshotStore.open(withFreeSpace(real, usable));
      StateFile present = withPage(store);
      StateFile promised = withPage(store);
      StateFile created = withPage(store);
      Snapshot snapshot = store.write(1, 1, PAGE, List.of(created.sync()), _ -> {});
      StateFile opened = store.files(snapshot).getFirst().file();
      List.of(present, created, opened).forEach(file -> file.onReclaim(file::reclaim));
      store.deleteFile(promised.name());
      store.deleteFile(created.name());
      try (ScratchFile scratch = store.createScratch()) {
        scratch.append(PAGE);

        usable.set(100 << 20);
        store.freeSpace();
        for (int i = 0; i < 3000 && real.unfreedFiles() > 1; i++) {
          Thread.sleep(10);
        }
        assertThat(real.unfreedFiles()).isEqualTo(1);
      }
      for (StateFile file : List.of(created, opened)) {
        assertThatThrownBy(() -> file.read(0, PAGE.length()))
            .isInstanceOf(ReclaimedFileException.class);
      }
      assertThat(present.read(0, PAGE.length())).isEqualTo(PAGE);
      assertThat(promised.read(0, PAGE.length())).isEqualTo(PAGE);
    }
  }

  private static Disk withFreeSpace(Disk disk, AtomicLong usable) {
    return (Disk)
        Proxy.newProxyInstance(
            Disk.class.getClassLoader(),
            new Class<?>[] {Disk.class},
            (_, method, arguments) ->
                method.getName().equals("usable") ? usable.get() : method.invoke(disk, arguments));
  }

  @Test
  void a_read_under_way_does_not_take_the_truncated_file_for_damaged() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    StateFile file = withPage(SnapshotStore.open(disk));
    disk.plan(_ -> {
      file.reclaim();
      disk.put(file.name(), new byte[0]);
      return FaultPlan.Fault.NONE;
    });
    assertThatThrownBy(() -> file.read(0, PAGE.length()))
        .isInstanceOf(ReclaimedFileException.class);
  }
}
