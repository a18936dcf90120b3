package io.quorate.runtime.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.RaftWrite;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.wal.DamagedLogException;
import io.quorate.wal.Disk;
import io.quorate.wal.Identity;
import io.quorate.wal.LogRecord;
import io.quorate.wal.Wal;
import io.quorate.wal.WalOptions;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.FaultPlan.Fault;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A disk that reports an error where it is damaged, instead of returning altered bytes.
class StorageTest {
  private static final long GROUP = 7;
  private static final Identity IDENTITY = new Identity(77, 1, 0xabc);
  private static final WalOptions LOG = new WalOptions(Runnable::run).withSegmentBytes(1 << 20);
  private static final SnapshotHead HEAD =
      new SnapshotHead(1, 10, Configuration.of(List.of(new NodeId(1), new NodeId(2))));

  private final MemoryDisk disk = new MemoryDisk();

  @BeforeEach
  void a_disk_with_a_log_and_a_snapshot() throws IOException {
    SnapshotStore.open(disk)
        .write(GROUP, HEAD.index(), new SnapshotMetadata(HEAD, 0, 0).encode(), out -> out.write(1));
    Wal log = Wal.create(disk, IDENTITY, LOG);
    log.append(List.of(new RecordCodec().encodeBase(GROUP, HEAD)));
    log.close();
  }

  @Test
  void an_unreadable_sector_of_the_log_is_damage() throws IOException {
    Damage damage = ((Storage.Damaged) openWithUnreadable(".wal")).damage();
    assertThat(damage.log()).isPresent();
    assertThat(damage.damagedSnapshots()).isEmpty();
    assertThat(damage.identity()).isEqualTo(IDENTITY);
  }

  @Test
  void an_unreadable_sector_of_a_snapshot_is_damage() throws IOException {
    Damage damage = ((Storage.Damaged) openWithUnreadable(".snapshot")).damage();
    assertThat(damage.log()).isEmpty();
    assertThat(damage.damagedSnapshots()).hasSize(1);
  }

  /// A node without others could not fetch it.
  @Test
  void a_copy_takes_the_place_of_a_damaged_snapshot() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk);
    Snapshot snapshot = store.list().getFirst();
    store.copy(snapshot);
    String file = disk.list().stream().filter(name -> name.endsWith(".snapshot")).findFirst().get();
    byte[] content = disk.content(file);
    content[20] ^= 1;
    disk.put(file, content);
    Storage found = Storage.open(disk, SnapshotStore.open(disk), IDENTITY, LOG, _ -> {});
    RecoveredState recovery = ((Storage.Intact) found).recovery();
    assertThat(recovery.snapshot(GROUP)).contains(HEAD);
  }

  /// A device may need a reset. The next start needs the snapshot and its files.
  @ParameterizedTest
  @ValueSource(ints = {2, 5})
  void nothing_is_lost_if_a_start_cannot_read_for_a_moment(int readsInVain) throws IOException {
    SnapshotStore store = SnapshotStore.open(disk);
    StateFile file = store.createFile(GROUP);
    file.append(ByteBuffer.allocate(1));
    SnapshotHead head = new SnapshotHead(1, 11, HEAD.configuration());
    Snapshot newest =
        store.write(
            GROUP,
            head.index(),
            new SnapshotMetadata(head, 0, 0).encode(),
            List.of(file.sync()),
            out -> out.write(1));
    int reads = 0;
    for (boolean isRead = true; isRead; reads++) {
      MemoryDisk failing = disk.copy();
      int[] left = {reads};
      failing.plan(operation ->
          operation.kind() == Operation.Kind.READ && left[0]-- <= 0 && left[0] >= -readsInVain
              ? Fault.FAILURE
              : Fault.NONE);
      try {
        requireNewest(newest, open(failing));
      } catch (IOException | RuntimeException _) {
        // The next start succeeds.
      }
      isRead = left[0] < 0;
      failing.restart();
      Storage next = open(failing);
      assertThat(next).as("after read %d", reads).isInstanceOf(Storage.Intact.class);
      requireNewest(newest, next);
    }
    assertThat(reads).isGreaterThan(10);
  }

  private static Storage open(MemoryDisk from) throws IOException {
    return Storage.open(from, SnapshotStore.open(from), IDENTITY, LOG, _ -> {});
  }

  private static void requireNewest(Snapshot newest, Storage found) {
    if (found instanceof Storage.Intact intact) {
      assertThat(intact.recovery().group(GROUP).orElseThrow().snapshot().orElseThrow().stored())
          .isEqualTo(newest);
    }
  }

  /// With a thousand groups, each list has thousands of names.
  @Test
  void a_start_does_not_list_the_directory_for_each_group() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk);
    store.copy(store.list().getFirst());
    for (long group = GROUP + 1; group <= GROUP + 100; group++) {
      store.copy(
          store.write(
              group,
              10,
              new SnapshotMetadata(HEAD, 0, 0).encode(),
              List.of(),
              out -> out.write(1)));
    }
    AtomicInteger lists = new AtomicInteger();
    Disk counting =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (_, method, arguments) -> {
                  lists.addAndGet(method.getName().equals("list") ? 1 : 0);
                  return method.invoke(disk, arguments);
                });
    SnapshotStore counted = SnapshotStore.open(counting);
    for (Snapshot snapshot : counted.newest()) {
      counted.renewCopy(snapshot);
    }
    counted.deleteUnneededFiles();
    assertThat(lists).hasValueLessThan(20);
  }

  /// The process may have been killed before it had written the first copy, and a copy that has
  /// taken the place of its snapshot is none any more.
  @Test
  void each_start_leaves_a_copy_of_the_snapshot() throws IOException {
    for (int start = 0; start < 5; start++) {
      Storage found = Storage.open(disk, SnapshotStore.open(disk), IDENTITY, LOG, _ -> {});
      assertThat(found).as("start %d", start).isInstanceOf(Storage.Intact.class);
      ((Storage.Intact) found).wal().close();
      disk.restart();
      String file = start % 2 == 0 ? ".snapshot" : ".copy";
      String damaged = disk.list().stream().filter(name -> name.endsWith(file)).findFirst().get();
      byte[] content = disk.content(damaged);
      content[20] ^= 1;
      disk.put(damaged, content);
    }
  }

  /// For example one with many large values that were not in state files yet.
  @Test
  void a_node_without_others_survives_damage_to_a_long_snapshot() throws IOException {
    SnapshotHead alone = new SnapshotHead(1, 11, Configuration.of(List.of(new NodeId(1))));
    writeLong(alone);
    for (int start = 0; start < 3; start++) {
      flipByteOfNewestSnapshot();
      Storage found = Storage.open(disk, SnapshotStore.open(disk), IDENTITY, LOG, _ -> {});
      assertThat(found).as("start %d", start).isInstanceOf(Storage.Intact.class);
      ((Storage.Intact) found).wal().close();
      disk.restart();
    }
  }

  /// Another member can replace it, and it may contain a whole state.
  @Test
  void a_long_snapshot_is_written_once_if_there_are_other_members() throws IOException {
    writeLong(new SnapshotHead(1, 11, HEAD.configuration()));
    Storage found = Storage.open(disk, SnapshotStore.open(disk), IDENTITY, LOG, _ -> {});
    assertThat(found).isInstanceOf(Storage.Intact.class);
    assertThat(disk.list()).noneMatch(name -> name.endsWith(".copy"));
  }

  /// Only then may the node go on, and try again.
  @Test
  void a_failed_snapshot_is_blamed_on_the_state_machine_only_if_the_disk_works()
      throws IOException {
    SnapshotStore store = SnapshotStore.open(disk);
    SnapshotMetadata metadata = new SnapshotMetadata(HEAD, 0, 0);
    StateMachine.View wrapping =
        out -> {
          try {
            out.write(new byte[5 << 20]);
          } catch (IOException e) {
            throw new UncheckedIOException(new IOException("wrapped", e));
          }
          throw new UncheckedIOException(new IOException("its own"));
        };
    assertThatThrownBy(() -> SnapshotContent.write(store, GROUP, metadata, wrapping, false))
        .isInstanceOf(SaveFailedException.class);

    StateMachine.View onFailingDisk =
        out -> {
          disk.plan(FaultPlan.failAfter(0));
          wrapping.writeTo(out);
        };
    assertThatThrownBy(() -> SnapshotContent.write(store, GROUP, metadata, onFailingDisk, false))
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(SaveFailedException.class);
  }

  private void writeLong(SnapshotHead head) throws IOException {
    var _ =
        SnapshotContent.write(
            SnapshotStore.open(disk),
            GROUP,
            new SnapshotMetadata(head, 0, 0),
            out -> out.write(new byte[5 << 20]),
            false);
  }

  private void flipByteOfNewestSnapshot() {
    String file =
        disk.list().stream().filter(name -> name.endsWith(".snapshot")).toList().getLast();
    byte[] content = disk.content(file);
    content[content.length / 2] ^= 1;
    disk.put(file, content);
  }

  /// The state can be fetched from the others, although the index of the snapshot is unknown.
  @Test
  void a_log_whose_snapshot_is_missing_is_damaged() throws IOException {
    disk.list().stream().filter(name -> name.endsWith(".snapshot")).forEach(disk::remove);
    Storage found = Storage.open(disk, SnapshotStore.open(disk), IDENTITY, LOG, _ -> {});
    assertThat(((Storage.Damaged) found).damage().toString())
        .isEqualTo(
            "/disk/ is damaged at byte 0: the log of the groups [7] continues snapshots that are"
                + " missing");
    assertThat(disk.open()).isEmpty();
  }

  /// The log continues from the newer one, which is gone. With the older one the node would lack
  /// entries, so others have to give it a state.
  @Test
  void a_log_that_does_not_continue_the_older_snapshot_is_damaged() throws IOException {
    MultiPaxosRecord chosen = new MultiPaxosRecord.Chosen(15, 10, false);
    Entry later = new Entry(1, 15, new Content.NoOp(1));
    RecordCodec codec = new RecordCodec();
    for (List<LogRecord> rest :
        List.of(
            codec.encode(GROUP, new RaftWrite(Optional.empty(), Optional.empty(), List.of(later))),
            List.of(codec.encode(GROUP, chosen)))) {
      disk.list().stream().filter(name -> !name.contains(".snapshot")).forEach(disk::remove);
      Wal log = Wal.create(disk, IDENTITY, LOG);
      log.append(rest);
      log.close();
      Storage found = Storage.open(disk, SnapshotStore.open(disk), IDENTITY, LOG, _ -> {});
      assertThat(((Storage.Damaged) found).damage().toString())
          .contains("the log of the groups [7] continues snapshots that are missing");
      disk.restart();
    }
  }

  /// They may have the last copies of values that the other members have lost.
  @Test
  void state_files_outlast_their_snapshot() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk);
    StateFile file = store.createFile(GROUP);
    file.append(Bytes.utf8("a value").asBuffer());
    store.write(
        GROUP,
        HEAD.index(),
        new SnapshotMetadata(HEAD, 0, 0).encode(),
        List.of(file.sync()),
        out -> out.write(1));
    disk.list().stream().filter(name -> name.endsWith(".snapshot")).forEach(disk::remove);
    for (int start = 1; start <= 2; start++) {
      assertThat(Storage.open(disk, SnapshotStore.open(disk), IDENTITY, LOG, _ -> {}))
          .isInstanceOf(Storage.Damaged.class);
      assertThat(disk.list()).contains(file.name());
    }
  }

  /// The node crashed after it had fetched the first snapshot of a group, and before the first
  /// record of this group was durable.
  @Test
  void a_snapshot_of_a_group_without_records_is_deleted() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk);
    store.write(8, HEAD.index(), new SnapshotMetadata(HEAD, 0, 0).encode(), out -> out.write(1));

    Storage found = Storage.open(disk, store, IDENTITY, LOG, _ -> {});

    RecoveredState recovery = ((Storage.Intact) found).recovery();
    assertThat(recovery.groups()).containsExactly(GROUP);
    assertThat(recovery.group(8)).isEmpty();
    assertThat(recovery.group(GROUP)).isPresent();
    assertThat(store.list()).extracting(Snapshot::group).containsExactly(GROUP);
  }

  /// The node may have voted in this group.
  @Test
  void snapshots_without_a_log_are_refused_each_time() {
    disk.list().stream().filter(name -> !name.endsWith(".snapshot")).forEach(disk::remove);
    for (int start = 1; start <= 2; start++) {
      assertThatThrownBy(() -> Storage.open(disk, SnapshotStore.open(disk), IDENTITY, LOG, _ -> {}))
          .isInstanceOf(DamagedLogException.class)
          .hasMessageContaining("there are snapshots, but no log");
    }
    assertThat(disk.list()).hasSize(1);
  }

  @Test
  void one_copy_of_the_manifest_is_enough() throws IOException {
    assertThat(openWithUnreadable("manifest")).isInstanceOf(Storage.Intact.class);
  }

  private Storage openWithUnreadable(String suffix) throws IOException {
    disk.plan(operation ->
        operation.kind() == Operation.Kind.READ
                && operation.file().endsWith(suffix)
                && operation.offset() == 0
            ? Fault.FAILURE
            : Fault.NONE);
    return Storage.open(disk, SnapshotStore.open(disk), IDENTITY, LOG, _ -> {});
  }
}
