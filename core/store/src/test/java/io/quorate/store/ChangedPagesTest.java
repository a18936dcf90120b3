package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResult;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import io.quorate.memory.Account;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.runtime.Execution;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.UnavailableStateException;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// No snapshot is taken here unless a test asks for one, so only pauses keep the pages in bounds.
class ChangedPagesTest {
  private static final int ACCOUNT_BYTES = 128 << 10;
  private static final int KEYS = 10_000;
  private static final long LEASE = -1;

  private final MemoryAccounts accounts =
      new MemoryAccounts(
          MemoryTable.ofHeap(1L << 30)
              .with(Share.PAGES, ACCOUNT_BYTES)
              .with(Share.CACHES, 64 << 10));
  private final PageMemory memory = new PageMemory(accounts);
  private final MemoryDisk disk = new MemoryDisk();
  private final KvStore model = new KvStore();
  private TestFiles files;
  private KvStateMachine state;
  private int reads;

  /// The most that was measured at a write, which is where a command has changed most.
  private long peakBytes;

  @BeforeEach
  void begin() throws IOException {
    files = new TestFiles(disk);
    files.version = ClusterVersion.LATEST;
    state = newState();
    disk.plan(operation -> {
      reads += operation.kind() == Operation.Kind.READ ? 1 : 0;
      if (operation.kind() == Operation.Kind.WRITE) {
        peakBytes = Math.max(peakBytes, state.measureChangedPages());
      }
      return FaultPlan.Fault.NONE;
    });
  }

  private KvStateMachine newState() {
    KvStateMachine created =
        new KvStateMachine(new StoreOptions(512, 8192, 1 << 20, 1 << 20, 0), memory);
    created.useFiles(files);
    var _ = created.runMaintenance();
    return created;
  }

  private static Bytes key(int number) {
    return Bytes.utf8("key/%06d".formatted(number));
  }

  private static Command.Put put(Bytes key, long lease) {
    return new Command.Put(key, Bytes.utf8("v"), lease, false, false, false);
  }

  private void apply(Command command) {
    assertThat(state.begin(0, KvCodec.encode(command)).complete()).isEqualTo(model.apply(command));
    peakBytes = Math.max(peakBytes, state.measureChangedPages());
  }

  /// Every seventh key has the lease.
  private void fill() {
    apply(new Command.GrantLease(LEASE, 10));
    IntStream.range(0, KEYS).forEach(i -> apply(put(key(i), i % 7 == 0 ? LEASE : 0)));
  }

  private void restart() throws IOException {
    files.finish();
    StateMachine.View view = state.view();
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    view.saveTo(saved);
    reads = 0;
    state.load(new ByteArrayInputStream(saved.toByteArray()), view.files()).run();
  }

  private void assertBoundedAndRight() {
    assertThat(peakBytes).isLessThan(ACCOUNT_BYTES);
    assertThat(accounts.of(Share.PAGES).bytes()).isLessThan(ACCOUNT_BYTES);
    assertThat(state.store().view().hash(0)).isEqualTo(model.view().hash(0));
  }

  static List<Command> hugeCommands() {
    List<KvOperation> scattered = new ArrayList<>();
    IntStream.range(0, KEYS / 20).forEach(i -> scattered.add(put(key(20 * i), LEASE)));
    return List.of(
        new Command.RevokeLease(LEASE),
        new Command.DeleteRange(key(0), key(KEYS), false),
        new Command.DeleteRange(key(0), key(KEYS), true),
        new Command.Txn(List.of(), scattered, List.of()));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void a_command_of_any_size_stays_within_the_account(int command) {
    fill();
    int pausesBefore = files.pauses;
    apply(hugeCommands().get(command));
    assertThat(files.pauses - pausesBefore).isGreaterThan(5);
    assertBoundedAndRight();
  }

  @Test
  void on_a_full_disk_a_command_waits_says_so_and_continues_when_there_is_space() {
    fill();
    disk.limit(disk.used());
    List<Boolean> wasFull = new ArrayList<>();
    files.whenIdleInPause =
        () -> {
          wasFull.add(files.isDiskFull);
          assertThat(state.store().revision()).as("what readers see").isEqualTo(model.revision());
          if (wasFull.size() == 3) {
            disk.limit(Long.MAX_VALUE);
          }
          files.retry.run();
        };
    apply(new Command.RevokeLease(LEASE));
    assertThat(wasFull).containsExactly(true, true, true);
    assertThat(files.isDiskFull).isFalse();
    assertBoundedAndRight();
  }

  /// The account is almost empty, so only the pause needs the values to be written.
  @Test
  void a_paused_command_retries_a_write_that_failed_while_the_disk_was_full() {
    IntStream.range(0, 200).forEach(i -> apply(put(key(i), 0)));
    disk.limit(disk.used());
    state.log().flush();
    files.finish();
    disk.limit(Long.MAX_VALUE);
    Runnable stuck = files.whenIdleInPause;
    files.whenIdleInPause =
        () -> {
          files.whenIdleInPause = stuck;
          files.retry.run();
        };
    files.pauses = 0;
    state.log().makeRoom(state.store().keys(), true);
    assertThat(files.pauses).isOne();
    assertThat(state.measureChangedPages()).isZero();
  }

  /// A node ends the command of a dropped group at its next pause.
  @Test
  void a_command_pauses_at_once_when_its_keyspace_is_dropped() {
    fill();
    Execution<KvResult> revoke = state.begin(0, KvCodec.encode(new Command.RevokeLease(LEASE)));
    state.release();
    files.isDropped = true;
    assertThatThrownBy(revoke::complete).isInstanceOf(UnavailableStateException.class);
    assertThat(state.measureChangedPages()).isLessThan(ACCOUNT_BYTES);
  }

  /// The snapshots of a store without files write no keys.
  @Test
  void an_idle_keyspace_asks_for_a_snapshot_of_its_keys_when_it_has_files() {
    IntStream.range(0, 700).forEach(i -> apply(put(key(i), 0)));
    var _ = state.runMaintenance();
    while (files.requestedSnapshots == 0 && files.proceed()) {
      var _ = state.runMaintenance();
    }
    assertThat(files.requestedSnapshots).isOne();
    assertThat(state.log().hasFiles()).isTrue();
  }

  @Test
  void a_paused_command_writes_no_keys_while_a_snapshot_does() {
    fill();
    files.isTakingSnapshot = true;
    long written = state.status().copiedKeysRevision();
    files.whenIdleInPause =
        () -> {
          assertThat(state.status().copiedKeysRevision()).isEqualTo(written);
          files.isTakingSnapshot = false;
        };
    apply(new Command.RevokeLease(LEASE));
    assertThat(files.isTakingSnapshot).isFalse();
  }

  @Test
  void a_start_does_not_read_the_keys_of_leases() throws IOException {
    fill();
    restart();
    assertThat(reads - state.status().files()).isLessThan(15);
    assertThat(state.store().needsPreparation()).isFalse();
    assertThat(state.store().keysOf(LEASE)).containsExactlyElementsOf(model.keysOf(LEASE));
  }

  @Test
  void at_cluster_version_0_4_the_first_command_after_a_start_builds_the_lease_index()
      throws IOException {
    files.version = ClusterVersion.INITIAL;
    state = newState();
    fill();
    restart();
    assertThat(state.store().needsPreparation()).isTrue();
    assertThat(state.store().keysOf(LEASE)).containsExactlyElementsOf(model.keysOf(LEASE));
    assertThat(state.store().leasedKeyCount()).isEqualTo(model.leasedKeyCount());
    apply(new Command.GrantLease(2, 10));
    apply(new Command.RevokeLease(LEASE));
    assertBoundedAndRight();
  }

  @Test
  void the_versions_of_one_key_are_paged_and_compacted() throws IOException {
    IntStream.range(0, 30_000).forEach(i -> apply(put(key(i % 2), 0)));
    for (long revision : List.of(100L, 1027L, 16_390L, 29_900L, 30_001L)) {
      restart();
      apply(new Command.Compact(revision, false));
      while (state.runMaintenance() | files.proceed() | model.continueCompaction()) {}
      assertThat(state.store().bytesInUse()).isEqualTo(model.bytesInUse());
      assertBoundedAndRight();
    }
  }

  @Test
  void a_compaction_stops_at_the_page_that_takes_the_last_room() throws IOException {
    fill();
    IntStream.range(0, KEYS / 10).forEach(i -> apply(put(key(10 * i), 0)));
    restart();
    apply(new Command.Compact(model.revision(), false));

    while (state.runMaintenance() | files.proceed()) {}

    assertThat(state.store().isCompactionDone()).isFalse();
    long limit = ACCOUNT_BYTES * 3 / 4;
    assertThat(accounts.of(Share.PAGES).bytes()).isBetween(limit, limit + 8192);
    assertBoundedAndRight();
  }

  @Test
  void a_page_that_is_larger_than_the_account_is_not_written_after_each_change() {
    files.version = ClusterVersion.INITIAL;
    state = newState();
    IntStream.range(0, 6000).forEach(_ -> apply(put(key(0), 0)));
    assertThat(peakBytes).isGreaterThan(ACCOUNT_BYTES);
    assertThat(files.pauses).isLessThan(30);
  }

  @Test
  void long_keys_make_no_long_pages() {
    for (int i = 0; i < 200; i++) {
      apply(put(Bytes.utf8(i * 37 % 200 + "k".repeat(10_000)), 0));
    }
    assertThat(peakBytes).isLessThan(2 * ACCOUNT_BYTES);
  }

  @Test
  void only_a_write_of_few_pages_waits_for_its_turn() {
    apply(new Command.Put(key(0), Bytes.wrap(new byte[8192])));
    apply(put(key(1), 0));
    var _ = state.runMaintenance();
    files.finish();
    assertThat(files.created).hasSize(1);
    assertThat(files.writesInTurn).isZero();

    accounts.of(Share.PAGES).part().set(ACCOUNT_BYTES / 2);
    var _ = state.runMaintenance();
    files.finish();
    assertThat(files.writesInTurn).isOne();
  }

  @Test
  void writes_stop_taking_turns_before_commands_have_to_wait_for_them() {
    Account others = accounts.of(Share.PAGES).part();
    others.set(ACCOUNT_BYTES / 2);
    apply(put(key(0), 0));
    var _ = state.runMaintenance();
    assertThat(files.wereWaitingWritesBegun).isFalse();

    others.set(ACCOUNT_BYTES / 8 * 5);
    apply(put(key(1), 0));
    var _ = state.runMaintenance();
    assertThat(files.wereWaitingWritesBegun).isTrue();
    assertThat(files.pauses).isZero();
  }

  @Test
  void an_idle_keyspace_writes_its_pages_when_others_need_the_room() {
    KvStateMachine idle = newState();
    idle.apply(0, KvCodec.encode(new Command.Put(key(0), Bytes.wrap(new byte[ACCOUNT_BYTES / 2]))));
    apply(put(key(0), 0));
    var _ = state.runMaintenance();
    files.finish();
    assertThat(idle.measureChangedPages()).isLessThan(4096);
  }

  @Test
  void a_snapshot_is_charged_for_compacted_keys_until_it_has_written_them() throws IOException {
    IntStream.range(0, 200).forEach(i -> apply(put(key(i), 0)));
    state.log().flush();
    files.finish();
    apply(new Command.DeleteRange(key(0), key(KEYS), false));
    apply(put(key(0), 0));
    StateMachine.View view = state.view();
    apply(new Command.Compact(model.revision(), false));
    while (state.runMaintenance() | files.proceed()) {}
    long held = accounts.of(Share.PAGES).bytes();
    var _ = view.files();
    var _ = state.runMaintenance();
    assertThat(held - accounts.of(Share.PAGES).bytes()).isGreaterThan(200 * 64);
  }

  @Test
  void a_dropped_keyspace_releases_its_accounts() {
    apply(new Command.GrantLease(LEASE, 10));
    apply(put(key(0), LEASE));
    assertThat(accounts.of(Share.RESIDENT).bytes()).isPositive();
    state.release();
    assertThat(accounts.of(Share.PAGES).bytes() + accounts.of(Share.RESIDENT).bytes()).isZero();
  }
}
