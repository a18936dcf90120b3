package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.Compare.Operand;
import io.quorate.kv.Compare.Relation;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LostValueException;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.recording.Event;
import io.quorate.kv.recording.WatchLog;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.KvView;
import io.quorate.kv.watch.WatchRequest;
import io.quorate.kv.watch.WatchStream;
import io.quorate.kv.watch.Watchers;
import io.quorate.wal.memory.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Commands and reads that need the value of `lost`, whose file is damaged.
class DamagedFileTest {
  private static final Bytes LOST = Bytes.utf8("lost");
  private static final Bytes OTHER = Bytes.utf8("other");
  private static final Command.Put PUT_OTHER = new Command.Put(OTHER, Bytes.utf8("1"));

  private final MemoryDisk disk = new MemoryDisk();
  private final TestFiles files = new TestFiles(disk);
  private final KvStore store =
      new KvStore(
          new StoredChangeLog(
              new StoreOptions(128, 50, 1 << 20, 1 << 20, 0), PageMemory.withCaches(0), files));

  DamagedFileTest() throws IOException {
    fill(
        store,
        () -> {
          store.continueCompaction();
          files.finish();
        });
    damage(disk, files.created.getFirst().name());
  }

  private static void fill(KvStore store, Runnable afterEach) {
    store.apply(new Command.Put(LOST, Bytes.wrap(new byte[200])));
    store.apply(PUT_OTHER);
    for (int i = 0; i < 20; i++) {
      store.apply(new Command.Put(Bytes.utf8("key" + i), Bytes.wrap(new byte[60])));
      afterEach.run();
    }
  }

  private static void damage(MemoryDisk disk, String file) {
    byte[] content = disk.content(file);
    content[50] ^= 1;
    disk.put(file, content);
  }

  private static Command.Put put(boolean prevKv, boolean ignoreValue) {
    return new Command.Put(LOST, Bytes.EMPTY, 0, prevKv, ignoreValue, false);
  }

  private static Command.Txn txn(KvOperation... success) {
    return new Command.Txn(List.of(), List.of(success), List.of());
  }

  private static TransactionPart part(KvOperation.Write write) {
    return new TransactionPart(List.of(), List.of(write));
  }

  private static Stream<Command> commandsThatAnswerWithTheValue() {
    return Stream.of(
        put(true, false),
        new Command.DeleteRange(Bytes.utf8("l"), Bytes.utf8("z"), true),
        txn(PUT_OTHER, new KvOperation.Range(LOST)),
        txn(PUT_OTHER, txn(put(true, false))));
  }

  /// If the log is replayed, this member may have had the value before. So may a member that joins.
  @ParameterizedTest
  @MethodSource("commandsThatAnswerWithTheValue")
  void a_command_changes_the_same_if_only_its_answer_needs_the_value(Command command) {
    KvStore intact = new KvStore();
    fill(intact, () -> {});
    intact.apply(command);
    assertThat(store.apply(command)).isEqualTo(KvError.ANSWER_LOST);
    assertThat(store.fingerprint(KvError.ANSWER_LOST)).isNotZero();
    assertThat(store.revision()).isEqualTo(intact.revision());
    assertThat(keys(store)).isEqualTo(keys(intact));
  }

  private static List<KeyValue> keys(KvStore store) {
    KvOperation.Range all =
        new KvOperation.Range(
            Bytes.EMPTY,
            Bytes.wrap(new byte[1]),
            0,
            0,
            SortOrder.NONE,
            SortTarget.KEY,
            false,
            true,
            false,
            0,
            0,
            0,
            0);
    return List.copyOf(((KvResponse.Range) store.range(all)).kvs());
  }

  private static Stream<Command> commandsThatDependOnTheValue() {
    Compare compare = new Compare(LOST, Relation.EQUAL, new Operand.Value(Bytes.EMPTY));
    Command.Txn comparing = new Command.Txn(List.of(compare), List.of(PUT_OTHER), List.of());
    return Stream.of(put(false, true), txn(put(false, true)), comparing, txn(comparing));
  }

  @ParameterizedTest
  @MethodSource("commandsThatDependOnTheValue")
  void a_server_finds_out_before_it_submits_a_command_that_depends_on_the_value(Command command) {
    KvView view = store.view();
    assertThatThrownBy(() -> view.readDecidingValues((KvOperation) command))
        .isInstanceOf(LostValueException.class);
    view.readDecidingValues(put(true, false));
    view.readDecidingValues(txn(PUT_OTHER, new KvOperation.Range(LOST)));
  }

  private static Stream<KvOperation> decidableCommands() {
    Compare compare = new Compare(LOST, Relation.GREATER, new Operand.Value(Bytes.utf8("x")));
    return Stream.of(
        put(false, true),
        txn(put(false, true)),
        new Command.Txn(List.of(compare), List.of(), List.of(PUT_OTHER)));
  }

  /// Otherwise later votes of transactions could be others than before.
  @ParameterizedTest
  @MethodSource("decidableCommands")
  void a_decided_command_is_replayed_without_the_value(KvOperation command) {
    KvStore intact = new KvStore();
    fill(intact, () -> {});
    Command.Txn decided = intact.view().decided(command).orElseThrow();
    assertThat(store.apply(decided)).isEqualTo(intact.apply(decided));
    assertThat(keys(store)).isEqualTo(keys(intact));
  }

  /// Later commands in the log may compare revisions.
  @ParameterizedTest
  @MethodSource("commandsThatDependOnTheValue")
  void a_replayed_command_that_depends_on_the_value_takes_its_revision(Command command) {
    long revision = store.revision();
    List<KeyValue> before = keys(store);
    assertThat(store.apply(command)).isEqualTo(KvError.VALUE_LOST);
    assertThat(store.revision()).isEqualTo(revision + 1);
    assertThat(keys(store)).isEqualTo(before);
    assertThat(store.apply(PUT_OTHER))
        .isEqualTo(new KvResponse.Put(revision + 2, Optional.empty()));
  }

  @Test
  void a_transaction_in_one_phase_that_keeps_the_value_is_refused() {
    assertThat(store.apply(new Command.Commit(part(put(false, true)))))
        .isEqualTo(KvError.VALUE_LOST);
  }

  /// When the log is replayed, the transaction may be committed already.
  @Test
  void a_vote_and_a_commit_do_not_depend_on_the_value() {
    Bytes transaction = Bytes.utf8("t");
    TransactionPart part = new TransactionPart(List.of(), List.of(put(false, true), PUT_OTHER));
    long revision = store.revision();
    assertThat(store.apply(new Command.Prepare(transaction, Bytes.EMPTY, part)))
        .isEqualTo(new KvResponse.Prepare(revision));
    assertThat(store.apply(new Command.Finish(transaction, true)))
        .isEqualTo(new KvResponse.Finish(revision + 1, true));
    assertThat(store.hasPrepared()).isFalse();
    assertThat(keys(store)).filteredOn(kv -> kv.modRevision() > revision).hasSize(1);
    assertThat(store.apply(new Command.Prepare(transaction, Bytes.EMPTY, part(put(false, true)))))
        .isEqualTo(new KvResponse.Prepare(revision + 1));
    assertThat(store.apply(new Command.Finish(transaction, true)))
        .as("it keeps its revision")
        .isEqualTo(new KvResponse.Finish(revision + 2, true));
    assertThat(store.revision()).isEqualTo(revision + 2);
  }

  @Test
  void other_commands_are_executed() {
    KvOperation.Range range = new KvOperation.Range(LOST, Bytes.EMPTY, 0, 0);
    Compare exists = new Compare(LOST, Relation.GREATER, new Operand.Version(0));
    assertThat(store.apply(new Command.Txn(List.of(exists), List.of(PUT_OTHER), List.of(range))))
        .isInstanceOf(KvResponse.Txn.class);
    assertThat(store.apply(new Command.Commit(part(put(true, false)))))
        .isInstanceOf(KvResponse.Commit.class);
    assertThat(store.apply(put(true, false))).isInstanceOf(KvResponse.Put.class);
  }

  /// What the other members have executed must not be refused here.
  @ParameterizedTest
  @MethodSource({"commandsThatAnswerWithTheValue", "commandsThatDependOnTheValue"})
  void a_command_changes_nothing_while_another_member_may_have_the_value(Command command) {
    files.areOnlyCopy = false;
    long revision = store.revision();
    List<KeyValue> before = keys(store);
    assertThatThrownBy(() -> store.execute(command)).isInstanceOf(UnavailableValueException.class);
    assertThat(store.revision()).isEqualTo(revision);
    assertThat(keys(store)).isEqualTo(before);
  }

  /// On the node's thread.
  @Test
  void a_store_does_not_read_files_to_filter_an_older_version() {
    long revision = store.revision();
    store.apply(new Command.Put(LOST, Bytes.EMPTY));
    KvOperation.Range created =
        new KvOperation.Range(
            LOST,
            Bytes.EMPTY,
            0,
            revision,
            SortOrder.NONE,
            SortTarget.KEY,
            false,
            false,
            false,
            0,
            0,
            1,
            0);
    KvResponse.Range found = (KvResponse.Range) store.range(created);
    assertThat(found.isInMemory()).isFalse();
    assertThatThrownBy(() -> found.kvs().size()).isInstanceOf(LostValueException.class);
  }

  @Test
  void a_read_of_the_value_fails() {
    KvResponse.Range found =
        (KvResponse.Range) store.range(new KvOperation.Range(LOST, Bytes.EMPTY, 0, 0));
    assertThat(found.isInMemory()).isFalse();
    assertThatThrownBy(() -> found.kvs().getFirst()).isInstanceOf(LostValueException.class);
  }

  @Test
  void only_the_watchers_that_need_the_value_end() {
    WatchLog client = new WatchLog();
    Watchers<Event> watchers = new Watchers<>(Event::new, store.revision());
    WatchStream<Event> stream = watchers.open(client);
    watchers.create(stream, 1, new WatchRequest(LOST, Bytes.EMPTY, 2));
    watchers.create(stream, 2, new WatchRequest(OTHER, Bytes.EMPTY, 3));
    watchers.create(
        stream, 3, new WatchRequest(LOST, Bytes.EMPTY, 0, true, true, true, false, false));
    watchers.create(stream, 4, new WatchRequest(LOST, Bytes.EMPTY, 0));
    store.apply(new Command.Put(LOST, Bytes.EMPTY));
    store.apply(PUT_OTHER);
    while (watchers.advance(store.changes())) {}
    assertThat(client.hasLost(1)).isTrue();
    assertThat(client.revisionsOf(2)).containsExactly(3L, store.revision());
    assertThat(client.hasLost(3)).isTrue();
    assertThat(client.revisionsOf(4)).containsExactly(store.revision() - 1);
    assertThat(watchers.has(stream, 1)).isFalse();
    assertThat(watchers.has(stream, 2)).isTrue();
  }

  @Test
  void files_behind_a_damaged_one_are_replaced() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    TestFiles files = new TestFiles(disk);
    StoredChangeLog log =
        new StoredChangeLog(
            new StoreOptions(128, 50, 1000, 1 << 20, 0), PageMemory.withCaches(0), files);
    KvStore store = new KvStore(log);
    for (int i = 0; i < 200; i++) {
      store.apply(new Command.Put(Bytes.utf8("key" + i % 20), Bytes.wrap(new byte[60])));
      store.continueCompaction();
      files.finish();
    }
    damage(disk, files.created.getFirst().name());
    store.apply(new Command.Compact(store.revision(), false));
    while (store.continueCompaction()) {}
    files.finish();
    store.continueCompaction();
    files.finish();
    assertThat(log.status().cleanedFiles()).isGreaterThan(10);
    assertThat(files.released).doesNotContain(files.created.getFirst());
  }
}
