package io.quorate.wal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.wal.DiskFullException;
import io.quorate.wal.FileDisk;
import io.quorate.wal.memory.CrashOutcome;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation;
import io.quorate.wal.memory.PowerLoss;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Snapshots that need state files.
class SnapshotWithFilesTest {
  private static final Bytes HEAD = Bytes.utf8("what there is to know");
  private static final long GROUP = 5;
  private static final int PAGE = 3000;
  private static final long MAX = Long.MAX_VALUE;

  private final MemoryDisk disk = new MemoryDisk();
  private SnapshotStore store;

  @BeforeEach
  void open() throws IOException {
    store = SnapshotStore.open(disk);
  }

  private static Bytes page(int seed) {
    byte[] page = new byte[PAGE];
    new SplittableRandom(seed).nextBytes(page);
    return Bytes.wrap(page);
  }

  /// A file of so many pages; the first one has this seed.
  private static StateFile.Part file(SnapshotStore in, int seed, int pages) throws IOException {
    StateFile file = in.createFile(GROUP);
    for (int i = 0; i < pages; i++) {
      file.append(page(seed + i).asBuffer());
    }
    return file.sync();
  }

  private static Snapshot write(SnapshotStore in, long index, List<StateFile.Part> files)
      throws IOException {
    return in.write(GROUP, index, HEAD, files, out -> out.write(7));
  }

  private static Snapshot write(SnapshotStore in, long index, StateFile.Part... files)
      throws IOException {
    return write(in, index, List.of(files));
  }

  private static void assertPages(StateFile.Part part, int seed, int pages) throws IOException {
    for (int i = 0; i < pages; i++) {
      long offset = (long) i * (Block.HEADER_BYTES + PAGE);
      assertThat(part.file().read(offset, PAGE)).isEqualTo(page(seed + i));
    }
  }

  /// How many files the store had created with this one.
  private static long counter(FileReference file) {
    return file.number() << 2 >>> 34;
  }

  /// The store after the start of a node that misses nothing.
  private static SnapshotStore afterStart(MemoryDisk disk) throws IOException {
    SnapshotStore later = SnapshotStore.open(disk);
    later.deleteUnneededFiles();
    return later;
  }

  @Test
  void the_files_of_a_snapshot_are_opened_in_its_order() throws IOException {
    StateFile.Part first = file(store, 10, 3);
    StateFile.Part second = file(store, 20, 2);
    Snapshot snapshot = write(store, 1, second, first);
    first.file().append(page(1).asBuffer());
    first.file().sync();

    SnapshotStore later = SnapshotStore.open(disk);
    assertThat(later.list()).containsExactly(snapshot);
    assertThat(later.head(snapshot)).isEqualTo(HEAD);
    later.verify(snapshot);
    List<StateFile.Part> opened = later.files(snapshot);
    assertThat(opened).hasSize(2);
    assertPages(opened.get(0), 20, 2);
    assertPages(opened.get(1), 10, 3);
    assertThat(opened.get(1).length()).isEqualTo(first.length());
    assertThat(snapshot.totalBytes())
        .isEqualTo(snapshot.bytes() + first.length() + second.length());
  }

  /// As if an operator had copied a file of another server over it.
  @Test
  void the_content_of_another_directory_is_damage(@TempDir Path folder) throws IOException {
    List<Path> files = new ArrayList<>();
    for (int seed = 1; seed <= 2; seed++) {
      Path directory = folder.resolve("node" + seed);
      try (FileDisk own = FileDisk.open(directory)) {
        SnapshotStore there = SnapshotStore.open(own);
        files.add(
            directory.resolve(write(there, 1, file(there, seed, 3)).files().getFirst().name()));
      }
    }
    Files.copy(files.getLast(), files.getFirst(), StandardCopyOption.REPLACE_EXISTING);
    try (FileDisk own = FileDisk.open(folder.resolve("node1"))) {
      SnapshotStore later = SnapshotStore.open(own);
      StateFile replaced = later.files(later.list().getFirst()).getFirst().file();
      assertThatThrownBy(() -> replaced.read(0, PAGE)).isInstanceOf(DamagedSnapshotException.class);
    }
  }

  /// Earlier releases can read it.
  @Test
  void a_snapshot_without_files_has_the_first_version() throws IOException {
    byte[] without = disk.content(write(store, 1).name());
    byte[] with = disk.content(write(store, 2, file(store, 1, 1)).name());
    assertThat(ByteBuffer.wrap(without).getLong(Block.HEADER_BYTES)).isEqualTo(0x51534e4150310001L);
    assertThat(ByteBuffer.wrap(with).getLong(Block.HEADER_BYTES)).isEqualTo(0x51534e4150310002L);
    assertThat(without).hasSize(Block.HEADER_BYTES + 24 + HEAD.length() + 13 + 16);
  }

  /// The rest of the state can be used.
  @Test
  void a_missing_or_short_file_is_found_when_it_is_read() throws IOException {
    StateFile.Part part = file(store, 1, 2);
    Snapshot snapshot = write(store, 1, part);
    String name = part.file().name();
    byte[] content = disk.content(name);
    disk.put(name, Arrays.copyOf(content, content.length + 1));
    store.verify(snapshot.files().getFirst());

    disk.remove(name);
    disk.put(name, Arrays.copyOf(content, content.length - 1));
    store.verify(snapshot);
    StateFile.Part shorter = store.files(snapshot).getFirst();
    assertPages(shorter, 1, 1);
    assertUnreadable(shorter, Block.HEADER_BYTES + PAGE);
    disk.remove(name);
    assertUnreadable(store.files(snapshot).getFirst(), 0);
    assertThatThrownBy(() -> store.verify(snapshot.files().getFirst()))
        .isInstanceOf(DamagedSnapshotException.class)
        .hasMessageContaining("it is missing");
  }

  /// The next start would take the new file for the missing one.
  @Test
  void a_new_file_never_gets_the_number_of_a_missing_one() throws IOException {
    file(store, 1, 1);
    Snapshot snapshot = write(store, 1, file(store, 2, 1));
    disk.remove(snapshot.files().getFirst().name());
    assertThat(SnapshotStore.open(disk).createFile(GROUP).number())
        .isGreaterThan(snapshot.files().getFirst().number());
  }

  /// The node goes on without that snapshot, and its state soon needs other files.
  @Test
  void a_snapshot_without_room_does_not_return_without_its_files() throws IOException {
    StateFile.Part part = file(store, 1, 1);
    disk.sync();
    disk.plan(operation ->
        operation.kind() == Operation.Kind.SYNC_DIRECTORY
            ? FaultPlan.Fault.NO_SPACE
            : FaultPlan.Fault.NONE);
    assertThatThrownBy(() -> write(store, 1, part)).isInstanceOf(DiskFullException.class);
    store.deleteFile(part.file().name());
    assertThat(disk.list()).contains(part.file().name());
    disk.plan(FaultPlan.NONE);
    store.deleteFile("another one");
    assertThat(disk.list()).doesNotContain(part.file().name());
    MemoryDisk after =
        disk.afterCrash(
            (what, _) -> what.endsWith(".snapshot") || what.endsWith(part.file().name()) ? 1 : 0);
    assertThat(SnapshotStore.open(after).list()).isEmpty();
  }

  private static void assertUnreadable(StateFile.Part part, long offset) {
    assertThatThrownBy(() -> part.file().read(offset, PAGE))
        .isInstanceOf(DamagedSnapshotException.class)
        .hasMessageContaining(part.file().name());
  }

  @Test
  void the_intact_pages_of_a_damaged_file_are_found() throws IOException {
    StateFile.Part part = file(store, 1, 300);
    byte[] content = disk.content(part.file().name());
    int block = Block.HEADER_BYTES + PAGE;
    content[Integer.BYTES]++; // a length
    content[7 * block + 100]++;
    disk.put(part.file().name(), Arrays.copyOf(content, content.length - 1));
    List<Integer> found = new ArrayList<>();
    List<Integer> afterDamage = new ArrayList<>();
    long end =
        part.salvage((offset, page, endOfLast) -> {
          int number = (int) offset / block;
          assertThat(page).isEqualTo(page(1 + number));
          found.add(number);
          if (offset > endOfLast) {
            afterDamage.add(number);
          }
        });
    assertThat(found).hasSize(297).doesNotContain(0, 7, 299);
    assertThat(afterDamage).containsExactly(1, 8);
    assertThat(end).isEqualTo(299L * block);
  }

  @Test
  void an_unreadable_sector_hides_only_its_own_pages() throws IOException {
    int block = Block.HEADER_BYTES + PAGE;
    int pages = 5 * Block.BYTES_MAX / block; // more than is read at once
    StateFile.Part part = file(store, 1, pages);
    long from = part.length() / 4096 * 4096 - 8192;
    disk.plan(operation ->
        operation.kind() == Operation.Kind.READ
                && operation.offset() < from + 4096
                && operation.offset() + operation.length() > from
            ? FaultPlan.Fault.FAILURE
            : FaultPlan.Fault.NONE);
    List<Long> found = new ArrayList<>();
    part.salvage((offset, _, _) -> found.add(offset));
    List<Long> expected =
        LongStream.range(0, pages)
            .map(page -> page * block)
            .filter(offset -> offset + block <= from || offset >= from + 4096)
            .boxed()
            .toList();
    assertThat(found).isEqualTo(expected);
  }

  private void assertDamaged(Snapshot snapshot, String message) throws IOException {
    SnapshotStore later = SnapshotStore.open(disk);
    assertThat(later.list()).extracting(Snapshot::index).contains(snapshot.index());
    assertThatThrownBy(() -> later.verify(snapshot))
        .isInstanceOf(DamagedSnapshotException.class)
        .hasMessageContaining(message);
  }

  @Test
  void a_state_file_can_be_checked_as_a_whole() throws IOException {
    StateFile.Part part = file(store, 1, 2);
    Snapshot snapshot = write(store, 1, part);
    FileReference file = snapshot.files().getFirst();
    store.verify(file);
    byte[] content = disk.content(file.name());
    content[content.length - 1]++;
    disk.put(file.name(), content);
    store.verify(snapshot);
    assertThatThrownBy(() -> store.verify(file)).isInstanceOf(DamagedSnapshotException.class);
  }

  // ---- from one node to another

  private static List<Bytes> blocks(SnapshotStore source, Snapshot snapshot, int bytes)
      throws IOException {
    List<Bytes> blocks = new ArrayList<>();
    for (long offset = 0; offset < snapshot.totalBytes(); ) {
      Bytes next = source.blocks(snapshot, offset, bytes);
      blocks.add(next);
      offset += next.length();
    }
    return blocks;
  }

  @Test
  void a_copy_has_files_of_its_own_with_the_same_content() throws IOException {
    Snapshot original = write(store, 9, file(store, 10, 30), file(store, 0, 0), file(store, 50, 7));
    for (int bytes : new int[] {1, 10_000, 1 << 20}) {
      MemoryDisk there = new MemoryDisk();
      SnapshotStore target = SnapshotStore.open(there);
      file(target, 1, 1);
      UnfinishedSnapshot incoming = target.receive(GROUP, 9);
      List<Bytes> all = blocks(store, original, bytes);
      for (Bytes next : all) {
        assertThat(target.list()).as("it is none yet").isEmpty();
        assertThat(incoming.append(next.asBuffer())).isEqualTo(next.equals(all.getLast()));
      }
      assertThat(incoming.length()).isEqualTo(original.totalBytes());
      assertPages(incoming.files().get(2), 50, 7);
      Snapshot copy = incoming.finish();
      assertThat(copy.bytes()).isEqualTo(original.bytes());
      assertThat(copy.files())
          .extracting(SnapshotWithFilesTest::counter)
          .containsExactly(2L, 3L, 4L);

      SnapshotStore later = afterStart(there);
      later.verify(copy);
      assertPages(later.files(copy).get(0), 10, 30);
      assertPages(later.files(copy).get(2), 50, 7);
      assertThat(there.list()).as("the file that no snapshot needs is deleted").hasSize(4);
      assertThat(blocks(later, copy, bytes).subList(1, all.size()))
          .as("a copy can be copied")
          .isEqualTo(all.subList(1, all.size()));
    }
  }

  /// The source may take another snapshot of the same index during a fetch.
  @Test
  void blocks_of_other_state_files_are_rejected() throws IOException {
    Bytes pages = blocks(store, write(store, 9, file(store, 10, 30)), 1 << 20).getLast();
    Snapshot second = write(store, 9, file(store, 11, 30));
    UnfinishedSnapshot incoming = SnapshotStore.open(new MemoryDisk()).receive(GROUP, 9);
    incoming.append(blocks(store, second, 1 << 20).getFirst().asBuffer());
    assertThatThrownBy(() -> incoming.append(pages.asBuffer()))
        .isInstanceOf(DamagedSnapshotException.class)
        .hasMessageContaining("belong to different files");
  }

  @Test
  void a_damaged_page_is_not_sent_and_not_accepted() throws IOException {
    StateFile.Part part = file(store, 1, 3);
    Snapshot snapshot = write(store, 9, part);
    List<Bytes> blocks = blocks(store, snapshot, 1);
    UnfinishedSnapshot incoming = SnapshotStore.open(new MemoryDisk()).receive(GROUP, 9);
    int own = blocks.size() - 3;
    for (Bytes block : blocks.subList(0, own + 1)) {
      incoming.append(block.asBuffer());
    }
    byte[] altered = blocks.get(own + 1).toArray();
    altered[100]++;
    long length = incoming.length();
    assertThatThrownBy(() -> incoming.append(ByteBuffer.wrap(altered)))
        .isInstanceOf(DamagedSnapshotException.class);
    assertThatThrownBy(() -> incoming.append(blocks.getLast().asBuffer()))
        .isInstanceOf(DamagedSnapshotException.class);
    assertThat(incoming.length()).isEqualTo(length);
    assertThatThrownBy(incoming::finish).isInstanceOf(IllegalStateException.class);
    incoming.append(blocks.get(own + 1).asBuffer());
    assertThat(incoming.append(blocks.getLast().asBuffer())).isTrue();
    assertThatThrownBy(() -> incoming.append(blocks.getLast().asBuffer()))
        .isInstanceOf(DamagedSnapshotException.class);

    byte[] content = disk.content(part.file().name());
    content[2 * PAGE]++;
    disk.put(part.file().name(), content);
    assertThatThrownBy(() -> blocks(store, snapshot, 1))
        .isInstanceOf(DamagedSnapshotException.class);
  }

  @Test
  void an_abandoned_copy_leaves_no_files() throws IOException {
    Snapshot original = write(store, 9, file(store, 10, 5), file(store, 50, 7));
    MemoryDisk there = new MemoryDisk();
    UnfinishedSnapshot incoming = SnapshotStore.open(there).receive(GROUP, 9);
    List<Bytes> blocks = blocks(store, original, 1);
    for (Bytes block : blocks.subList(0, blocks.size() - 2)) {
      incoming.append(block.asBuffer());
    }
    assertThat(there.list()).hasSize(3);
    incoming.abandon();
    assertThat(there.list()).isEmpty();
  }

  /// The two copies of the keys of an idle keyspace are equal. One is needed if the other is
  /// damaged.
  @Test
  void equal_files_of_a_snapshot_do_not_become_one() throws IOException {
    Snapshot original = write(store, 9, file(store, 10, 3), file(store, 10, 3));
    SnapshotStore target = SnapshotStore.open(new MemoryDisk());
    write(target, 1, file(target, 10, 3));
    Snapshot copy = receive(store, original, target, MAX).finish();
    assertThat(copy.files()).extracting(SnapshotWithFilesTest::counter).containsExactly(1L, 2L);
    for (StateFile.Part part : target.files(copy)) {
      assertPages(part, 10, 3);
    }
  }

  /// Receives a snapshot as far as a condition holds.
  private static UnfinishedSnapshot receive(
      SnapshotStore source, Snapshot snapshot, SnapshotStore target, long bytes)
      throws IOException {
    UnfinishedSnapshot incoming = target.receive(GROUP, snapshot.index());
    long received = 0;
    boolean complete = false;
    while (!complete && received < bytes) {
      Bytes next = source.blocks(snapshot, incoming.length(), 1);
      received += next.length();
      complete = incoming.append(next.asBuffer());
    }
    return incoming;
  }

  /// Otherwise a member could not catch up with a large group that changes while it fetches.
  @Test
  void files_that_are_here_already_are_not_received_again() throws IOException {
    MemoryDisk there = new MemoryDisk();
    SnapshotStore target = SnapshotStore.open(there);
    StateFile.Part first = file(store, 10, 5);
    StateFile.Part second = file(store, 50, 7);
    Snapshot earlier = write(store, 9, first, second);
    Snapshot copy = receive(store, earlier, target, MAX).finish();

    second.file().append(page(57).asBuffer());
    StateFile.Part longer = second.file().sync();
    Snapshot later = write(store, 10, longer, first);
    UnfinishedSnapshot incoming = receive(store, later, target, later.bytes() + longer.length());
    assertPages(incoming.files().get(0), 50, 8);
    assertPages(incoming.files().get(1), 10, 5);
    Snapshot next = incoming.finish();
    assertThat(next.files().get(1)).isEqualTo(copy.files().get(0));
    assertThat(next.files().get(0).number()).isNotEqualTo(copy.files().get(1).number());
    SnapshotStore.open(there).verify(next);
  }

  /// It is deleted as soon as there is room for that.
  @Test
  void a_file_that_waits_for_its_deletion_is_received_again() throws IOException {
    MemoryDisk there = new MemoryDisk();
    SnapshotStore target = SnapshotStore.open(there);
    StateFile.Part part = file(store, 10, 5);
    Snapshot former = receive(store, write(store, 9, part), target, MAX).finish();
    there.plan(operation ->
        operation.kind() == Operation.Kind.DELETE
            ? FaultPlan.Fault.NO_SPACE
            : FaultPlan.Fault.NONE);
    target.delete(former);
    target.deleteFile(former.files().getFirst().name());
    there.plan(FaultPlan.NONE);
    Snapshot next = receive(store, write(store, 10, part), target, MAX).finish();
    target.deleteFile("another one");
    target.verify(next.files().getFirst());
  }

  @Test
  void a_snapshot_that_is_not_completed_leaves_its_files_to_the_next_one() throws IOException {
    MemoryDisk there = new MemoryDisk();
    SnapshotStore target = SnapshotStore.open(there);
    StateFile.Part first = file(store, 10, 5);
    StateFile.Part second = file(store, 50, 7);
    Snapshot earlier = write(store, 9, first, second, file(store, 70, 1));
    long almost = earlier.totalBytes() - 100;
    receive(store, earlier, target, almost - PAGE).interrupt();
    assertThat(there.list()).hasSize(2);

    Snapshot later = write(store, 10, second);
    receive(store, later, target, 1).abandon();
    assertThat(there.list()).as("one of them was of use").isEmpty();
    receive(store, earlier, target, almost - PAGE).interrupt();
    Snapshot copy = receive(store, later, target, later.bytes()).finish();
    assertThat(there.list()).containsExactlyInAnyOrder(copy.name(), copy.files().get(0).name());
    assertPages(target.files(copy).getFirst(), 50, 7);
  }

  /// A snapshot of its own shows that the node has caught up.
  @Test
  void files_of_a_snapshot_that_was_not_completed_go_with_the_next_own_one() throws IOException {
    MemoryDisk there = new MemoryDisk();
    SnapshotStore target = SnapshotStore.open(there);
    Snapshot original = write(store, 9, file(store, 10, 5), file(store, 70, 1));
    receive(store, original, target, original.totalBytes() - 2 * PAGE).interrupt();
    assertThat(there.list()).hasSize(1);
    Snapshot own = write(target, 10);
    assertThat(there.list()).containsExactly(own.name());
  }

  /// Whatever operation finds no room, the copy is complete or leaves nothing.
  @Test
  void a_full_disk_leaves_no_part_of_a_copy() throws IOException {
    List<Bytes> blocks = blocks(store, write(store, 9, file(store, 10, 5)), 1 << 20);
    for (int step = 0; step < 20; step++) {
      MemoryDisk there = new MemoryDisk();
      SnapshotStore target = SnapshotStore.open(there);
      int[] left = {step};
      there.plan(operation ->
          operation.kind() != Operation.Kind.READ && left[0]-- == 0
              ? FaultPlan.Fault.NO_SPACE
              : FaultPlan.Fault.NONE);
      try {
        UnfinishedSnapshot incoming = target.receive(GROUP, 9);
        try {
          for (Bytes block : blocks) {
            incoming.append(block.asBuffer());
          }
          incoming.finish();
        } catch (DiskFullException _) {
          incoming.abandon();
          assertThat(there.list()).as("after step %d", step).isEmpty();
        }
      } catch (DiskFullException _) {
        assertThat(there.list()).isEmpty();
      }
    }
  }

  // ---- files that nothing needs

  @Test
  void files_that_no_snapshot_needs_are_deleted_at_the_next_start() throws IOException {
    StateFile.Part needed = file(store, 1, 1);
    file(store, 2, 1);
    StateFile ofOtherGroup = store.createFile(GROUP + 1);
    Snapshot snapshot = write(store, 1, needed);
    SnapshotStore later = afterStart(disk);
    assertThat(disk.list()).containsExactlyInAnyOrder(snapshot.name(), needed.file().name());
    assertThat(later.createFile(GROUP + 1).name()).isNotEqualTo(ofOtherGroup.name());
  }

  /// Each attempt would need the space once more.
  @Test
  void a_rebuild_that_begins_again_deletes_only_what_it_has_received() throws IOException {
    String before = file(store, 1, 1).file().name();
    store.beginRebuild();
    file(store, 2, 1);
    SnapshotStore again = SnapshotStore.open(disk);
    again.beginRebuild();
    assertThat(disk.list()).contains(before).hasSize(2);
    StateFile.Part received = file(again, 3, 1);
    Snapshot snapshot = write(again, 1, received);
    afterStart(disk);
    assertThat(disk.list()).containsExactlyInAnyOrder(snapshot.name(), received.file().name());
  }

  @Test
  void files_stay_if_it_cannot_be_read_who_needs_them() throws IOException {
    Snapshot snapshot = write(store, 1, file(store, 1, 1));
    byte[] content = disk.content(snapshot.name());
    content[40]++;
    disk.put(snapshot.name(), content);
    afterStart(disk);
    assertThat(disk.list()).hasSize(2);
  }

  /// No other member may be able to replace it.
  @Test
  void a_state_that_was_given_up_stays_until_another_one_has_taken_its_place() throws IOException {
    write(store, 1, file(store, 1, 1));
    Snapshot newest = write(store, 2, file(store, 2, 1));
    store.giveUp(GROUP, "by a test");
    assertDamaged(newest, "its state was given up by a test");
    assertThat(disk.list()).hasSize(5);

    SnapshotStore later = SnapshotStore.open(disk);
    assertThatThrownBy(() -> later.verify(later.list().getFirst()))
        .hasMessageContaining("given up by a test");
    SnapshotStore source = SnapshotStore.open(new MemoryDisk());
    Snapshot copy = receive(source, write(source, 2, file(source, 3, 1)), later, MAX).finish();
    assertThat(later.newest()).containsExactly(copy);
    afterStart(disk).verify(copy);
    assertThat(disk.list()).as("the rest is deleted").hasSize(2);
  }

  @Test
  void a_damaged_file_of_a_state_that_was_given_up_is_received_again() throws IOException {
    MemoryDisk there = new MemoryDisk();
    SnapshotStore target = SnapshotStore.open(there);
    Snapshot original = write(store, 9, file(store, 10, 5), file(store, 50, 7));
    Snapshot copy = receive(store, original, target, MAX).finish();
    FileReference damaged = copy.files().getFirst();
    byte[] content = there.content(damaged.name());
    content[PAGE]++;
    there.put(damaged.name(), content);
    target.giveUp(GROUP, "by a test");

    SnapshotStore later = SnapshotStore.open(there);
    Snapshot next = receive(store, original, later, MAX).finish();
    assertThat(next.files().get(0)).isNotEqualTo(damaged);
    assertThat(next.files().get(1)).isEqualTo(copy.files().get(1));
    for (FileReference file : next.files()) {
      later.verify(file);
    }
  }

  /// Earlier releases have replaced the newest snapshot.
  @Test
  void a_state_that_an_earlier_release_has_given_up_is_invalid_and_keeps_its_files()
      throws IOException {
    write(store, 1, file(store, 1, 1));
    Snapshot newest = write(store, 2, file(store, 2, 1));
    disk.put(newest.name(), Bytes.utf8("given up by an operator").toArray());
    assertDamaged(newest, "its state was given up by an operator");
    assertThat(disk.list()).hasSize(4);
  }

  /// The snapshot may need the damaged file, too.
  @Test
  void a_snapshot_that_is_finished_after_its_state_was_given_up_is_invalid() throws IOException {
    UnfinishedSnapshot late = store.receive(GROUP, 9);
    late.begin(new SnapshotHeader(GROUP, 9, List.of(), HEAD));
    late.append(new Block(Block.Kind.END, ByteBuffer.allocate(0)).encode(late.length()));
    store.giveUp(GROUP, "by a test");
    assertDamaged(late.finish(), "its state was given up by a test");
  }

  /// A state is given up once more for each snapshot that is finished afterwards.
  @Test
  void an_older_snapshot_takes_the_place_of_a_state_that_was_given_up_twice() throws IOException {
    write(store, 5);
    store.giveUp(GROUP, "by a test");
    write(store, 6);
    SnapshotStore later = SnapshotStore.open(disk);
    Snapshot older = write(later, 4);
    assertThat(later.keepOnly(GROUP, 4)).isTrue();
    assertThat(SnapshotStore.open(disk).newest()).containsExactly(older);
  }

  /// A node's own snapshot may be finished after a later one of another member.
  @Test
  void no_snapshot_deletes_a_later_one_because_a_state_was_given_up_before() throws IOException {
    write(store, 5);
    store.giveUp(GROUP, "by a test");
    SnapshotStore later = SnapshotStore.open(disk);
    disk.plan(operation ->
        operation.kind() == Operation.Kind.DELETE
            ? FaultPlan.Fault.NO_SPACE
            : FaultPlan.Fault.NONE);
    Snapshot newest = write(later, 30);
    disk.plan(FaultPlan.NONE);
    write(later, 20);
    assertThat(later.newest()).containsExactly(newest);
  }

  /// A start with many groups must not become slower.
  @Test
  void snapshots_without_files_are_not_read_to_list_them() throws IOException {
    write(store, 1);
    disk.plan(operation ->
        operation.kind() == Operation.Kind.READ ? FaultPlan.Fault.FAILURE : FaultPlan.Fault.NONE);
    assertThat(SnapshotStore.open(disk).list()).hasSize(1);
  }

  // ---- crashes

  /// One state file follows another, and snapshots need the newest only. The power fails before
  /// each single operation.
  @Test
  void a_crash_never_leaves_a_snapshot_without_its_files() throws IOException {
    boolean runsToEnd = false;
    for (int step = 0; !runsToEnd; step++) {
      MemoryDisk crashing = new MemoryDisk();
      SnapshotStore before = SnapshotStore.open(crashing);
      crashing.plan(FaultPlan.losePowerAfter(step));
      try {
        replaceFiles(before);
        runsToEnd = true;
      } catch (PowerLoss _) {
        // as planned
      }
      for (int seed = 0; seed < 10; seed++) {
        MemoryDisk left = crashing.afterCrash(CrashOutcome.random(new SplittableRandom(seed)));
        SnapshotStore after = afterStart(left);
        for (Snapshot snapshot : after.list()) {
          after.verify(snapshot);
          assertPages(after.files(snapshot).getFirst(), (int) snapshot.index(), 3);
          try (InputStream content = after.content(snapshot)) {
            assertThat(content.readAllBytes()).containsExactly(7);
          }
        }
        int files = after.list().stream().mapToInt(snapshot -> snapshot.files().size()).sum();
        assertThat(left.list()).as("nothing else is left").hasSize(after.list().size() + files);
      }
    }
  }

  @Test
  void a_copy_takes_the_place_of_a_damaged_or_missing_snapshot() throws IOException {
    Snapshot snapshot = write(store, 1, file(store, 1, 1));
    store.copy(snapshot);
    byte[] content = disk.content(snapshot.name());
    for (int at = 0; at < content.length; at++) {
      byte[] damaged = content.clone();
      damaged[at] ^= 1;
      disk.put(snapshot.name(), damaged);
      SnapshotStore later = SnapshotStore.open(disk);
      assertThat(later.restoreCopy(snapshot)).isTrue();
      later.verify(snapshot);
      assertThat(later.restoreCopy(snapshot)).as("there is only one").isFalse();
      later.copy(snapshot);
    }
    disk.remove(snapshot.name());
    assertThat(SnapshotStore.open(disk).list()).containsExactly(snapshot);
  }

  /// The disk could read it a moment later, and the log may already continue after it.
  @Test
  void a_snapshot_that_cannot_be_read_counts_without_a_copy() throws IOException {
    Snapshot snapshot = write(store, 1);
    disk.plan(each ->
        each.kind() == Operation.Kind.READ ? FaultPlan.Fault.FAILURE : FaultPlan.Fault.NONE);
    store.copy(snapshot);
    disk.plan(FaultPlan.NONE);
    assertThat(store.list()).containsExactly(snapshot);
    assertThat(disk.list()).noneMatch(name -> name.endsWith(".copy") || name.endsWith(".part"));
  }

  @Test
  void a_copy_is_deleted_with_its_snapshot() throws IOException {
    Snapshot first = write(store, 1, file(store, 1, 1));
    store.copy(first);
    write(store, 1);
    assertThat(store.restoreCopy(first)).as("it was replaced").isFalse();
    store.copy(write(store, 2));
    store.delete(store.list().getLast());
    assertThat(SnapshotStore.open(disk).list()).hasSize(1);
  }

  /// Otherwise a node would return to a state that differs from that of the others.
  @Test
  void no_copy_takes_the_place_of_a_state_that_was_given_up() throws IOException {
    Snapshot snapshot = write(store, 1);
    store.copy(snapshot);
    store.giveUp(GROUP, "by a test");
    assertThat(SnapshotStore.open(disk).restoreCopy(snapshot)).isFalse();
  }

  /// One snapshot replaces another of the same index, as after a compaction. The process is killed
  /// meanwhile. The operating system still has what was not synced, until the power fails.
  @Test
  void a_power_failure_after_a_killed_process_leaves_a_complete_snapshot() throws IOException {
    boolean isWritten = false;
    for (int written = 0; !isWritten; written++) {
      boolean starts = false;
      for (int started = 0; !starts; started++) {
        MemoryDisk crashing = new MemoryDisk();
        SnapshotStore first = SnapshotStore.open(crashing);
        first.copy(write(first, 5, file(first, 1, 3)));
        StateFile.Part second = file(first, 2, 3);
        isWritten = isComplete(crashing, written, () -> write(first, 5, second));
        crashing.restart();
        starts = isComplete(crashing, started, () -> SnapshotStore.open(crashing));
        for (int seed = 0; seed < 10; seed++) {
          CrashOutcome outcome = CrashOutcome.random(new SplittableRandom(seed));
          SnapshotStore after = SnapshotStore.open(crashing.afterCrash(outcome));
          assertThat(after.list()).hasSize(1);
          after.verify(after.list().getFirst());
        }
      }
    }
  }

  /// The same, but only the copy of the first one is intact.
  @Test
  void a_copy_stays_until_another_snapshot_has_taken_the_place_of_a_damaged_one()
      throws IOException {
    boolean isWritten = false;
    for (int written = 0; !isWritten; written++) {
      MemoryDisk crashing = new MemoryDisk();
      SnapshotStore first = SnapshotStore.open(crashing);
      Snapshot damaged = write(first, 5);
      first.copy(damaged);
      byte[] content = crashing.content(damaged.name());
      content[30] ^= 1;
      crashing.put(damaged.name(), content);
      isWritten = isComplete(crashing, written, () -> write(first, 5));
      for (int seed = 0; seed < 10; seed++) {
        CrashOutcome outcome = CrashOutcome.random(new SplittableRandom(seed));
        SnapshotStore after = SnapshotStore.open(crashing.afterCrash(outcome));
        boolean isRestored = after.restoreCopy(damaged);
        after.verify(damaged);
        assertThat(isRestored && isWritten).isFalse();
      }
    }
  }

  /// The state stays given up until the other one is complete.
  @Test
  void a_crash_never_leaves_less_than_a_state_that_was_given_up() throws IOException {
    SnapshotStore source = SnapshotStore.open(new MemoryDisk());
    Snapshot other = write(source, 2, file(source, 3, 2));
    boolean runsToEnd = false;
    for (int step = 0; !runsToEnd; step++) {
      MemoryDisk crashing = new MemoryDisk();
      SnapshotStore before = SnapshotStore.open(crashing);
      write(before, 1, file(before, 1, 1));
      List<FileReference> old = write(before, 2, file(before, 2, 1)).files();
      runsToEnd =
          isComplete(
              crashing,
              step,
              () -> {
                before.giveUp(GROUP, "by a test");
                receive(source, other, SnapshotStore.open(crashing), MAX).finish();
              });
      for (int seed = 0; seed < 10; seed++) {
        CrashOutcome outcome = CrashOutcome.random(new SplittableRandom(seed));
        SnapshotStore after = SnapshotStore.open(crashing.afterCrash(outcome));
        Snapshot newest = after.newest().getFirst();
        for (FileReference file : newest.files()) {
          after.verify(file);
        }
        assertThat(newest.index()).isEqualTo(2);
        assertThat(newest.files().equals(old) || newest.totalBytes() == other.totalBytes())
            .isTrue();
      }
    }
  }

  private interface Steps {
    void run() throws IOException;
  }

  /// Does something until so many changes were made.
  private static boolean isComplete(MemoryDisk on, int changes, Steps steps) throws IOException {
    on.plan(FaultPlan.losePowerAfter(changes));
    try {
      steps.run();
      return true;
    } catch (PowerLoss _) {
      return false;
    }
  }

  private static void replaceFiles(SnapshotStore in) throws IOException {
    StateFile.Part file = file(in, 1, 3);
    Snapshot snapshot = write(in, 1, file);
    for (int index = 2; index < 4; index++) {
      StateFile.Part next = file(in, index, 3);
      Snapshot newest = write(in, index, next);
      in.delete(snapshot);
      in.deleteFile(file.file().name());
      snapshot = newest;
      file = next;
    }
  }
}
