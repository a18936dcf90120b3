package io.quorate.wal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.wal.Disk;
import io.quorate.wal.DiskFile;
import io.quorate.wal.DiskFullException;
import io.quorate.wal.memory.CrashOutcome;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation;
import io.quorate.wal.memory.PowerLoss;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SnapshotStoreTest {
  private static final Bytes HEAD = Bytes.utf8("what there is to know");
  private static final long GROUP = -7;
  private static final int SECTOR = 512;

  private final MemoryDisk disk = new MemoryDisk();

  private static SnapshotStore open(MemoryDisk disk) throws IOException {
    return SnapshotStore.open(disk);
  }

  private static byte[] content(int length) {
    byte[] content = new byte[length];
    new SplittableRandom(length).nextBytes(content);
    return content;
  }

  private static Snapshot write(MemoryDisk disk, long index, byte[] content) throws IOException {
    return open(disk).write(GROUP, index, HEAD, out -> out.write(content));
  }

  private static byte[] read(MemoryDisk disk, Snapshot snapshot) throws IOException {
    try (InputStream in = open(disk).content(snapshot)) {
      return in.readAllBytes();
    }
  }

  @Test
  void writing_a_snapshot_respects_the_rate_limit() throws IOException {
    byte[] content = content(1 << 20);
    long beganAt = System.nanoTime();
    SnapshotStore.open(disk, CopyRateLimit.UNSHARED, 10 << 20)
        .write(GROUP, 1, HEAD, out -> out.write(content));
    assertThat(Duration.ofNanos(System.nanoTime() - beganAt)).isGreaterThan(Duration.ofMillis(99));
  }

  @Test
  void another_thread_may_delete_a_snapshot_at_the_same_time() throws IOException {
    Snapshot snapshot = write(disk, 1, content(10));
    open(disk).copy(snapshot);
    InvocationHandler overtaken =
        (_, method, arguments) -> {
          if (method.getName().equals("delete")) {
            disk.delete((String) arguments[0]); // the other thread is faster
            disk.delete((String) arguments[0]);
          }
          return method.invoke(disk, arguments);
        };
    Class<?>[] types = {Disk.class};
    SnapshotStore.open((Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), types, overtaken))
        .delete(snapshot);
    assertThat(disk.list()).isEmpty();
  }

  @Test
  void a_snapshot_is_synced_after_each_mebibyte() throws IOException {
    write(disk, 1, content(5 << 20));
    long waiting = 0;
    long most = 0;
    for (Operation operation : disk.operations()) {
      switch (operation.kind()) {
        case WRITE -> waiting += operation.length();
        case SYNC -> waiting = 0;
        case READ, CREATE, RENAME, DELETE, SYNC_DIRECTORY -> {}
      }
      most = Math.max(most, waiting);
    }
    assertThat(most).isBetween(1L << 20, (1L << 20) + Block.BYTES_MAX);
  }

  @Test
  void a_snapshot_is_read_as_it_was_written() throws IOException {
    List<Snapshot> written = new ArrayList<>();
    int full = Block.BODY_BYTES_MAX;
    int index = 0;
    for (int length : new int[] {0, 1, SECTOR, full - 1, full, full + 1, 3 * full + 5}) {
      Snapshot snapshot = write(disk, ++index, content(length));
      written.add(snapshot);
      assertThat(read(disk, snapshot)).isEqualTo(content(length));
      assertThat(open(disk).head(snapshot)).isEqualTo(HEAD);
    }
    assertThat(open(disk).list()).isEqualTo(written);
    assertThat(disk.open()).as("files left open").isEmpty();
  }

  @Test
  void content_can_be_written_byte_by_byte() throws IOException {
    byte[] content = content(Block.BODY_BYTES_MAX + 10);
    Snapshot pieces =
        open(disk)
            .write(
                GROUP,
                1,
                HEAD,
                out -> {
                  for (byte each : content) {
                    out.write(each);
                  }
                });
    assertThat(disk.content(pieces.name())).isEqualTo(disk.content(write(disk, 1, content).name()));
  }

  @Test
  void snapshots_are_listed_by_group_and_index() throws IOException {
    SnapshotStore store = open(disk);
    for (long group : new long[] {2, 1}) {
      for (long index : new long[] {300, 20}) {
        store.write(group, index, HEAD, _ -> {});
      }
    }
    disk.put("manifest", new byte[3]);
    disk.put("0000000000000001.wal", new byte[3]);
    assertThat(store.list())
        .extracting(snapshot -> snapshot.group() + "/" + snapshot.index())
        .containsExactly("1/20", "1/300", "2/20", "2/300");
    store.delete(store.list().getFirst());
    assertThat(store.list()).hasSize(3);
  }

  @Test
  void every_altered_bit_is_detected() throws IOException {
    Snapshot snapshot = write(disk, 1, content(40));
    byte[] good = disk.content(snapshot.name());
    for (int bit = 0; bit < 8 * good.length; bit++) {
      byte[] bad = good.clone();
      bad[bit / 8] ^= (byte) (1 << (bit % 8));
      disk.put(snapshot.name(), bad);
      assertThatThrownBy(() -> read(disk, snapshot))
          .as("bit %d", bit)
          .isInstanceOf(DamagedSnapshotException.class)
          .hasMessageContaining(snapshot.name());
    }
  }

  @Test
  void a_truncated_file_is_detected() throws IOException {
    Snapshot snapshot = write(disk, 1, content(40));
    byte[] good = disk.content(snapshot.name());
    for (int length = 0; length < good.length; length++) {
      disk.put(snapshot.name(), Arrays.copyOf(good, length));
      assertThatThrownBy(() -> read(disk, snapshot)).isInstanceOf(DamagedSnapshotException.class);
    }
  }

  /// The source may replace its file by another one of the same index during a fetch. Then all
  /// blocks are valid, but the file is not.
  @Test
  void blocks_of_two_files_are_rejected() throws IOException {
    byte[] content = content(3 * Block.BODY_BYTES_MAX);
    Snapshot first = write(disk, 1, content);
    Bytes begun = open(disk).blocks(first, 0, Block.BODY_BYTES_MAX);
    content[0]++;
    Snapshot second = write(disk, 1, content);
    Bytes rest = open(disk).blocks(second, begun.length(), 10 * Block.BODY_BYTES_MAX);
    UnfinishedSnapshot incoming = open(new MemoryDisk()).receive(GROUP, 1);
    assertThat(incoming.append(begun.asBuffer())).isFalse();
    assertThatThrownBy(() -> incoming.append(rest.asBuffer()))
        .isInstanceOf(DamagedSnapshotException.class)
        .hasMessageContaining("belong to different files");
  }

  @Test
  void reordered_blocks_are_detected() throws IOException {
    Snapshot snapshot = write(disk, 1, content(3 * Block.BODY_BYTES_MAX));
    byte[] bytes = disk.content(snapshot.name());
    int first = Block.HEADER_BYTES + 24 + HEAD.length();
    byte[] swapped = bytes.clone();
    System.arraycopy(bytes, first, swapped, first + Block.BYTES_MAX, Block.BYTES_MAX);
    System.arraycopy(bytes, first + Block.BYTES_MAX, swapped, first, Block.BYTES_MAX);
    disk.put(snapshot.name(), swapped);
    assertThatThrownBy(() -> read(disk, snapshot)).isInstanceOf(DamagedSnapshotException.class);
  }

  @Test
  void a_renamed_file_is_detected() throws IOException {
    Snapshot snapshot = write(disk, 1, content(40));
    Snapshot other = new Snapshot(GROUP, 2, snapshot.bytes());
    disk.put(other.name(), disk.content(snapshot.name()));
    assertThatThrownBy(() -> open(disk).head(other)).isInstanceOf(DamagedSnapshotException.class);
  }

  // ---- from one node to another

  private static List<Bytes> blocks(MemoryDisk disk, Snapshot snapshot) throws IOException {
    List<Bytes> blocks = new ArrayList<>();
    for (long offset = 0; offset < snapshot.bytes(); ) {
      Bytes block = open(disk).blocks(snapshot, offset, 1);
      blocks.add(block);
      offset += block.length();
    }
    return blocks;
  }

  @Test
  void a_copy_made_block_by_block_equals_its_original() throws IOException {
    Snapshot original = write(disk, 9, content(2 * Block.BODY_BYTES_MAX + 100));
    MemoryDisk there = new MemoryDisk();
    UnfinishedSnapshot incoming = open(there).receive(GROUP, 9);
    List<Bytes> blocks = blocks(disk, original);
    for (Bytes block : blocks) {
      boolean last = incoming.append(block.asBuffer());
      assertThat(last).isEqualTo(block.equals(blocks.getLast()));
      assertThat(open(disk).list()).as("it is none yet").hasSize(1);
    }
    assertThat(incoming.finish()).isEqualTo(original);
    assertThat(there.content(original.name())).isEqualTo(disk.content(original.name()));
  }

  @Test
  void a_read_of_several_blocks_ends_before_a_damaged_one() throws IOException {
    Snapshot original = write(disk, 9, content(5 * Block.BODY_BYTES_MAX));
    UnfinishedSnapshot incoming = open(new MemoryDisk()).receive(GROUP, 9);
    Bytes first = open(disk).blocks(original, 0, 2 * Block.BYTES_MAX);
    assertThat(first.length()).isBetween(2 * Block.BYTES_MAX, 3 * Block.BYTES_MAX);
    byte[] altered = first.toArray();
    altered[altered.length - 1] ^= 1;
    assertThatThrownBy(() -> incoming.append(ByteBuffer.wrap(altered)))
        .isInstanceOf(DamagedSnapshotException.class);
    assertThat(incoming.length()).isEqualTo(first.length() - Block.BYTES_MAX);
    Bytes rest = open(disk).blocks(original, incoming.length(), 1 << 24);
    assertThat(incoming.append(rest.asBuffer())).isTrue();
    assertThat(incoming.finish()).isEqualTo(original);
  }

  @Test
  void a_rejected_block_can_be_sent_again() throws IOException {
    Snapshot original = write(disk, 9, content(Block.BODY_BYTES_MAX + 100));
    List<Bytes> blocks = blocks(disk, original);
    UnfinishedSnapshot incoming = open(new MemoryDisk()).receive(GROUP, 9);
    assertRefused(incoming, blocks.get(1));
    incoming.append(blocks.getFirst().asBuffer());
    byte[] altered = blocks.get(1).toArray();
    altered[altered.length / 2] ^= 1;
    assertRefused(incoming, Bytes.wrap(altered));
    assertRefused(incoming, blocks.getFirst());
    assertRefused(incoming, blocks.get(2));
    assertThatThrownBy(incoming::finish).isInstanceOf(IllegalStateException.class);
    for (Bytes block : blocks.subList(1, blocks.size())) {
      incoming.append(block.asBuffer());
    }
    assertRefused(incoming, blocks.getLast());
    assertThat(incoming.finish()).isEqualTo(original);
  }

  private static void assertRefused(UnfinishedSnapshot incoming, Bytes block) {
    long length = incoming.length();
    assertThatThrownBy(() -> incoming.append(block.asBuffer()))
        .isInstanceOf(DamagedSnapshotException.class);
    assertThat(incoming.length()).isEqualTo(length);
  }

  @Test
  void a_damaged_block_is_not_returned() throws IOException {
    Snapshot snapshot = write(disk, 1, content(40));
    byte[] bytes = disk.content(snapshot.name());
    bytes[bytes.length / 2] ^= 1;
    disk.put(snapshot.name(), bytes);
    assertThatThrownBy(() -> blocks(disk, snapshot)).isInstanceOf(DamagedSnapshotException.class);
  }

  @Test
  void an_offset_inside_a_block_is_rejected() throws IOException {
    Snapshot snapshot = write(disk, 1, content(40));
    for (long offset :
        new long[] {
          -1, Long.MIN_VALUE, 1, snapshot.bytes(), snapshot.bytes() + 1000, Long.MAX_VALUE / 2
        }) {
      assertThatThrownBy(() -> open(disk).blocks(snapshot, offset, 1))
          .isInstanceOf(DamagedSnapshotException.class);
    }
  }

  // ---- crashes and full disks

  /// The power fails before each single operation. Then there is a complete snapshot or none, and
  /// the previous one still exists.
  @Test
  void a_crash_leaves_a_complete_snapshot_or_none() throws IOException {
    byte[] before = content(700);
    byte[] after = content(2 * SECTOR);
    MemoryDisk counted = new MemoryDisk();
    write(counted, 1, before);
    int operations = counted.operations().size();
    write(counted, 2, after);
    int steps = counted.operations().size() - operations;
    assertThat(steps).isGreaterThan(4);
    boolean whole = false;
    for (int step = 0; step <= steps; step++) {
      for (int seed = 0; seed < 20; seed++) {
        MemoryDisk crashing = new MemoryDisk();
        Snapshot first = write(crashing, 1, before);
        crashing.plan(FaultPlan.losePowerAfter(step));
        try {
          write(crashing, 2, after);
        } catch (PowerLoss _) {
          // as planned
        }
        MemoryDisk left = crashing.afterCrash(CrashOutcome.random(new SplittableRandom(seed)));
        for (Snapshot snapshot : open(left).list()) {
          assertThat(read(left, snapshot)).isEqualTo(snapshot.index() == 1 ? before : after);
          whole |= snapshot.index() == 2;
        }
        assertThat(open(left).list()).contains(first);
        assertThat(left.list()).as("nothing else is left").hasSize(open(left).list().size());
      }
    }
    assertThat(whole).isTrue();
  }

  /// A process is killed before the name of its snapshot is durable. The next one deletes the older
  /// snapshot, and then the power fails.
  @Test
  void a_snapshot_that_is_listed_is_durable() throws IOException {
    Snapshot first = write(disk, 1, content(40));
    disk.plan(operation ->
        operation.kind() == Operation.Kind.SYNC_DIRECTORY && disk.list().size() == 2
            ? FaultPlan.Fault.POWER_LOSS
            : FaultPlan.Fault.NONE);
    assertThatThrownBy(() -> write(disk, 2, content(50))).isInstanceOf(PowerLoss.class);
    disk.restart();
    SnapshotStore store = open(disk);
    assertThat(store.list()).hasSize(2);
    disk.plan(operation ->
        operation.kind() == Operation.Kind.SYNC_DIRECTORY
            ? FaultPlan.Fault.POWER_LOSS
            : FaultPlan.Fault.NONE);
    assertThatThrownBy(() -> store.delete(first)).isInstanceOf(PowerLoss.class);
    MemoryDisk left =
        disk.afterCrash((what, versions) -> what.startsWith("renaming") ? 0 : versions - 1);
    assertThat(open(left).list()).hasSize(1);
  }

  /// Some file systems find out that they have no room when they sync or rename.
  @Test
  void a_snapshot_is_removed_if_the_disk_is_full_at_any_step() throws IOException {
    Snapshot first = write(disk, 1, content(700));
    int steps = disk.operations().size();
    for (int step = 1; step < steps; step++) {
      int[] left = {step};
      disk.plan(operation ->
          operation.kind() != Operation.Kind.READ && left[0]-- == 0
              ? FaultPlan.Fault.NO_SPACE
              : FaultPlan.Fault.NONE);
      assertThatThrownBy(() -> write(disk, 2, content(700))).isInstanceOf(DiskFullException.class);
      assertThat(disk.list()).containsExactly(first.name());
      assertThat(disk.open()).isEmpty();
    }
  }

  /// The node goes on without it. The next start would begin with it, when state files that it
  /// needs may be deleted.
  @Test
  void a_snapshot_loses_its_name_if_a_full_disk_deletes_nothing() throws IOException {
    Snapshot first = write(disk, 1, content(700));
    SnapshotStore store = open(disk);
    disk.plan(operation ->
        operation.kind() == Operation.Kind.SYNC_DIRECTORY
                || operation.kind() == Operation.Kind.DELETE
            ? FaultPlan.Fault.NO_SPACE
            : FaultPlan.Fault.NONE);
    assertThatThrownBy(() -> store.write(GROUP, 2, HEAD, out -> out.write(1)))
        .isInstanceOf(DiskFullException.class);
    disk.restart();
    assertThat(open(disk).list()).containsExactly(first);
  }

  /// A damaged snapshot is written again, for example. Without any snapshot, the log would be
  /// incomplete.
  @Test
  void replacing_a_snapshot_keeps_one_at_any_step() throws IOException {
    write(disk, 1, content(700));
    int steps = disk.operations().size();
    for (int step = 1; step < steps; step++) {
      int[] left = {step};
      disk.plan(operation ->
          operation.kind() != Operation.Kind.READ && left[0]-- == 0
              ? FaultPlan.Fault.NO_SPACE
              : FaultPlan.Fault.NONE);
      assertThatThrownBy(() -> write(disk, 1, content(700))).isInstanceOf(IOException.class);
      List<Snapshot> found = open(disk).list();
      assertThat(found).as("after step %d", step).hasSize(1);
      assertThat(read(disk, found.getFirst())).isEqualTo(content(700));
    }
  }

  @Test
  void an_unreadable_snapshot_is_damaged() throws IOException {
    Snapshot snapshot = write(disk, 1, content(3 * SECTOR));
    disk.plan(operation ->
        operation.kind() == Operation.Kind.READ ? FaultPlan.Fault.FAILURE : FaultPlan.Fault.NONE);
    SnapshotStore store = open(disk);
    assertThatThrownBy(() -> store.verify(snapshot))
        .isInstanceOf(DamagedSnapshotException.class)
        .hasMessageContainingAll(snapshot.name(), "input/output error: READ");
    assertThatThrownBy(() -> store.blocks(snapshot, 0, 1))
        .isInstanceOf(DamagedSnapshotException.class);
  }

  @Test
  void a_full_disk_leaves_no_file() throws IOException {
    Snapshot first = write(disk, 1, content(700));
    for (int room = 0; room < 4 * SECTOR; room += SECTOR / 2) {
      disk.limit(disk.used() + room);
      assertThatThrownBy(() -> write(disk, 2, content(5 * SECTOR)))
          .isInstanceOf(DiskFullException.class);
      assertThat(disk.list()).containsExactly(first.name());
    }
    disk.limit(Long.MAX_VALUE);
    assertThat(read(disk, write(disk, 2, content(5 * SECTOR)))).hasSize(5 * SECTOR);
  }

  @Test
  void failing_content_leaves_no_file() {
    assertThatThrownBy(() ->
            open(disk)
                .write(
                    GROUP,
                    1,
                    HEAD,
                    _ -> {
                      throw new IllegalStateException("no such state");
                    }))
        .hasMessage("no such state");
    assertThat(disk.list()).isEmpty();
    assertThat(disk.open()).isEmpty();
  }

  @Test
  void files_of_an_interrupted_write_are_removed() throws IOException {
    UnfinishedSnapshot incoming = open(disk).receive(GROUP, 3);
    incoming.append(new Block(Block.Kind.HEAD, ByteBuffer.allocate(30)).encode(0));
    disk.restart();
    assertThat(disk.list()).hasSize(1);
    assertThat(open(disk).list()).isEmpty();
    assertThat(disk.list()).isEmpty();
  }

  @Test
  void an_abandoned_snapshot_leaves_no_file() throws IOException {
    UnfinishedSnapshot incoming = open(disk).receive(GROUP, 3);
    incoming.abandon();
    assertThat(disk.list()).isEmpty();
    assertThat(disk.open()).isEmpty();
  }

  /// NFS, for example, writes what is left when a file is closed.
  @Test
  void a_snapshot_can_be_abandoned_if_closing_fails_on_a_full_disk() throws IOException {
    UnfinishedSnapshot incoming =
        SnapshotStore.open(fullWhenClosed(Disk.class, disk)).receive(GROUP, 3);
    incoming.abandon();
    assertThat(disk.list()).isEmpty();
  }

  @Test
  void the_list_of_snapshots_lacks_those_that_are_deleted_meanwhile() throws IOException {
    Snapshot first = write(disk, 1, content(10));
    Snapshot second = write(disk, 2, content(10));
    List<Snapshot> deleted = new ArrayList<>();
    Disk shared =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (_, method, arguments) -> {
                  try {
                    return method.invoke(disk, arguments);
                  } catch (InvocationTargetException e) {
                    throw e.getCause();
                  } finally {
                    if (method.getName().equals("list")) {
                      deleted.forEach(each -> disk.remove(each.name()));
                    }
                  }
                });
    SnapshotStore store = SnapshotStore.open(shared);
    assertThat(store.list()).containsExactly(first, second);
    deleted.add(first);
    assertThat(store.list()).containsExactly(second);
  }

  private static <T> T fullWhenClosed(Class<T> type, T target) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              Object result = method.invoke(target, arguments);
              if (method.getName().equals("close")) {
                throw new DiskFullException("no space left");
              }
              return result instanceof DiskFile file
                  ? fullWhenClosed(DiskFile.class, file)
                  : result;
            }));
  }

  @Test
  void a_newer_snapshot_takes_the_place_of_a_state_that_was_given_up() throws IOException {
    var _ = write(disk, 5, content(10));
    open(disk).giveUp(GROUP, "by a test");
    Snapshot newer = write(disk, 9, content(20));
    SnapshotStore store = open(disk);
    store.verify(newer);
    assertThat(store.list()).containsExactly(newer);
  }
}
