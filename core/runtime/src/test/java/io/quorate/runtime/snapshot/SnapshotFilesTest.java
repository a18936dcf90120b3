package io.quorate.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.port.Ports;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.FileReference;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SnapshotFilesTest {
  private static final long GROUP = 7;

  /// Background work waits here.
  private final List<Runnable> works = new ArrayList<>();

  private final MemoryDisk disk = new MemoryDisk();
  private final SnapshotStore store = SnapshotStore.open(disk);
  private final StateFile first = store.createFile(GROUP);
  private final StateFile second = store.createFile(GROUP);
  private final SnapshotFiles files =
      new SnapshotFiles(GROUP, store, new InBackground(), Optional.empty(), () -> false);

  SnapshotFilesTest() throws IOException {}

  private final class InBackground implements Ports.Background {
    @Override
    public <T> void run(Callable<T> work, Consumer<T> done) {
      works.add(() -> {
        try {
          done.accept(work.call());
        } catch (Exception e) {
          throw new AssertionError(e);
        }
      });
    }
  }

  private void work() {
    while (!works.isEmpty()) {
      works.removeFirst().run();
    }
  }

  private static Snapshot snapshot(long index, StateFile... needed) {
    return new Snapshot(
        GROUP,
        index,
        100,
        List.of(needed).stream()
            .map(file -> new FileReference(GROUP, file.number(), 1000, 0))
            .toList());
  }

  @Test
  void a_replaced_snapshot_keeps_its_files_while_it_is_read() {
    files.use(first);
    Snapshot old = snapshot(5, first);
    files.add(old);
    files.read(old, () -> true, _ -> {});
    files.use(second);
    files.add(snapshot(5, second));
    files.release(first);
    assertThat(works).hasSize(1);
    work();
    assertThat(disk.list()).containsExactly(second.name());
  }

  @Test
  void a_snapshot_is_not_deleted_while_another_one_with_its_name_is_written() throws IOException {
    Snapshot old = store.write(GROUP, 5, Bytes.EMPTY, _ -> {});
    files.add(old);
    Runnable endWrite = files.beginWrite(5);
    files.add(snapshot(6));
    files.makeRoom();
    work();
    assertThat(store.list()).containsExactly(old);
    endWrite.run();
    work();
    assertThat(store.list()).isEmpty();
  }

  @Test
  void the_bytes_that_only_a_snapshot_keeps_are_counted() {
    files.use(first);
    files.use(second);
    files.add(snapshot(4, first));
    files.add(snapshot(5, first, second));
    assertThat(files.unneededBytes()).isZero();
    files.release(first);
    assertThat(files.unneededBytes()).isEqualTo(1000);
    files.add(snapshot(6, second));
    assertThat(files.unneededBytes()).isZero();
    assertThat(files.bytesOfPrevious()).isEqualTo(1000);
    files.makeRoom();
    work();
    assertThat(disk.list()).containsExactly(second.name());
  }
}
