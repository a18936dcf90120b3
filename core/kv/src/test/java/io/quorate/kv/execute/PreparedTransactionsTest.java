package io.quorate.kv.execute;

import static io.quorate.kv.state.TestStore.bytes;
import static io.quorate.kv.state.TestStore.deletionOf;
import static io.quorate.kv.state.TestStore.putIgnoringValue;
import static io.quorate.kv.state.TestStore.putOf;
import static io.quorate.kv.state.TestStore.txnOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.Conflict;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.state.Ranges;
import io.quorate.kv.state.TestStore;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// A keyspace as a participant of transactions: the locks of prepared ones, and the conflicts with
/// others.
class PreparedTransactionsTest {
  private static final ReadSetEntry NO_A = seen("a", 1, 0);

  private final TestStore kv = new TestStore();

  private static ReadSetEntry seen(String key, long revision, long count) {
    return new ReadSetEntry(bytes(key), Bytes.EMPTY, revision, count);
  }

  private static ReadSetEntry seen(String key, String end, long revision, long count) {
    return new ReadSetEntry(bytes(key), bytes(end), revision, count);
  }

  private static TransactionPart reading(ReadSetEntry... seen) {
    return new TransactionPart(List.of(seen), List.of());
  }

  private static TransactionPart writing(KvOperation.Write... writes) {
    return new TransactionPart(List.of(), List.of(writes));
  }

  private KvResult prepare(String name, TransactionPart work) {
    return kv.apply(new Command.Prepare(bytes(name), Bytes.EMPTY, work));
  }

  private KvResponse.Finish commit(String name) {
    return (KvResponse.Finish) kv.apply(new Command.Finish(bytes(name), true));
  }

  private KvResponse.Finish abort(String name) {
    return (KvResponse.Finish) kv.apply(new Command.Finish(bytes(name), false));
  }

  private KvResult atOnce(TransactionPart work) {
    return kv.apply(new Command.Commit(work));
  }

  private static Conflict lockedBy(String... holders) {
    return new Conflict.Locked(List.of(holders).stream().map(Bytes::utf8).toList());
  }

  private static Conflict changed(String key) {
    return new Conflict.Changed(bytes(key), Bytes.EMPTY);
  }

  private String value(String key) {
    return Objects.requireNonNull(kv.get(key)).value().toUtf8();
  }

  // ---- its ends

  @Test
  void a_prepared_transaction_changes_nothing_yet() {
    assertThat(prepare("t", writing(putOf("a", "1")))).isEqualTo(new KvResponse.Prepare(1));
    assertThat(kv.get("a")).isNull();
    assertThat(kv.revision()).isEqualTo(1);
  }

  @Test
  void a_commit_applies_all_writes_in_one_revision() {
    kv.put("c", "1");
    prepare("t", writing(putOf("a", "1"), putOf("b", "1"), deletionOf("c")));
    assertThat(commit("t")).isEqualTo(new KvResponse.Finish(3, true));
    assertThat(kv.get("c")).isNull();
    assertThat(kv.store().view().changes(3, 3)).hasSize(3);
  }

  @Test
  void an_abort_changes_nothing_and_releases_the_locks() {
    prepare("t", writing(putOf("a", "1")));
    assertThat(abort("t")).isEqualTo(new KvResponse.Finish(1, true));
    assertThat(kv.get("a")).isNull();
    assertThat(kv.put("a", "2").revision()).isEqualTo(2);
  }

  @Test
  void a_commit_releases_the_locks() {
    prepare(
        "t", new TransactionPart(List.of(NO_A, seen("x", "y", 1, 0)), List.of(putOf("a", "1"))));
    commit("t");
    assertThat(kv.store().prepared()).isEmpty();
    kv.put("a", "2");
    kv.put("x1", "2");
    assertThat(value("a")).isEqualTo("2");
  }

  @Test
  void a_transaction_finishes_once() {
    prepare("t", writing(putOf("a", "1")));
    commit("t");
    kv.put("a", "2");
    assertThat(commit("t")).isEqualTo(new KvResponse.Finish(3, false));
    assertThat(abort("t")).isEqualTo(new KvResponse.Finish(3, false));
    assertThat(value("a")).isEqualTo("2");
  }

  @Test
  void an_unprepared_transaction_cannot_be_committed() {
    assertThat(commit("t")).isEqualTo(new KvResponse.Finish(1, false));
    assertThat(kv.revision()).isEqualTo(1);
  }

  @Test
  void preparing_a_transaction_twice_is_no_conflict() {
    prepare("t", writing(putOf("a", "1")));
    assertThat(prepare("t", writing(putOf("a", "1")))).isEqualTo(new KvResponse.Prepare(1));
    assertThat(kv.store().prepared()).hasSize(1);
  }

  @Test
  void a_commit_without_writes_creates_no_revision() {
    prepare("t", reading(NO_A));
    assertThat(commit("t")).isEqualTo(new KvResponse.Finish(1, true));
    assertThat(kv.revision()).isEqualTo(1);
  }

  // ---- what it has seen

  @Test
  void a_key_written_after_the_read_is_a_conflict() {
    kv.put("a", "1");
    kv.put("a", "2");
    assertThat(prepare("t", reading(seen("a", 2, 1)))).isEqualTo(changed("a"));
    assertThat(prepare("t", reading(seen("a", 3, 1)))).isInstanceOf(KvResponse.Prepare.class);
  }

  @Test
  void writes_of_other_keys_do_not_matter() {
    kv.put("a", "1");
    kv.put("b", "1");
    assertThat(prepare("t", reading(seen("a", 2, 1)))).isInstanceOf(KvResponse.Prepare.class);
  }

  @Test
  void a_key_deleted_after_the_read_is_a_conflict() {
    kv.put("a", "1");
    kv.delete("a");
    assertThat(prepare("t", reading(seen("a", 2, 1)))).isEqualTo(changed("a"));
  }

  @Test
  void a_key_created_after_the_read_is_a_conflict() {
    kv.put("a", "1");
    assertThat(prepare("t", reading(NO_A))).isEqualTo(changed("a"));
  }

  @Test
  void a_phantom_in_a_range_is_a_conflict() {
    kv.put("a", "1");
    kv.put("b", "1");
    ReadSetEntry both = seen("a", "c", kv.revision(), 2);
    assertThat(prepare("t1", reading(both))).isInstanceOf(KvResponse.Prepare.class);
    abort("t1");
    kv.put("aa", "1");
    assertThat(prepare("t2", reading(both))).isInstanceOf(Conflict.Changed.class);
  }

  @Test
  void a_deleted_key_is_detected_even_if_another_was_added_and_the_deletion_is_compacted() {
    kv.put("a", "1");
    kv.put("b", "1");
    ReadSetEntry both = seen("a", "c", kv.revision(), 2);
    kv.delete("b");
    kv.compactCompletely(kv.revision());
    assertThat(prepare("t1", reading(both))).isInstanceOf(Conflict.Changed.class);
    kv.put("bb", "1");
    assertThat(prepare("t2", reading(both))).isInstanceOf(Conflict.Changed.class);
  }

  @Test
  void an_invalid_write_is_refused_when_it_is_prepared() {
    assertThat(prepare("t", writing(putIgnoringValue("a")))).isEqualTo(KvError.KEY_NOT_FOUND);
    assertThat(kv.store().prepared()).isEmpty();
    kv.put("a", "1");
    assertThat(prepare("t", writing(putIgnoringValue("a")))).isInstanceOf(KvResponse.Prepare.class);
    assertThat(kv.apply(deletionOf("a"))).isEqualTo(lockedBy("t"));
    commit("t");
    assertThat(value("a")).isEqualTo("1");
  }

  // ---- transactions beside each other

  @Test
  void two_transactions_may_read_the_same_key() {
    prepare("t1", reading(NO_A));
    assertThat(prepare("t2", reading(NO_A))).isInstanceOf(KvResponse.Prepare.class);
  }

  @Test
  void a_transaction_cannot_write_keys_that_another_one_reads_or_writes() {
    prepare("t1", reading(NO_A));
    prepare("t2", reading(NO_A));
    assertThat(prepare("t3", writing(putOf("a", "1")))).isEqualTo(lockedBy("t1", "t2"));
    prepare("t4", writing(putOf("b", "1")));
    assertThat(prepare("t5", writing(deletionOf("b")))).isEqualTo(lockedBy("t4"));
  }

  @Test
  void a_transaction_cannot_read_keys_that_another_one_writes() {
    prepare("t1", writing(putOf("a", "1")));
    assertThat(prepare("t2", reading(NO_A))).isEqualTo(lockedBy("t1"));
  }

  @Test
  void ranges_meet_ranges_and_keys() {
    prepare("t1", reading(seen("b", "d", 1, 0)));
    assertThat(prepare("t2", writing(putOf("c", "1")))).isEqualTo(lockedBy("t1"));
    assertThat(prepare("t2", writing(putOf("d", "1")))).isInstanceOf(KvResponse.Prepare.class);
    assertThat(prepare("t3", writing(deletionOf("c", "z")))).isEqualTo(lockedBy("t1", "t2"));
    assertThat(prepare("t3", writing(deletionOf("e", "\0"))))
        .isInstanceOf(KvResponse.Prepare.class);
    assertThat(prepare("t4", reading(seen("a", "z", 1, 0)))).isEqualTo(lockedBy("t2", "t3"));
  }

  @Test
  void a_refused_transaction_holds_no_locks() {
    prepare("t1", writing(putOf("a", "1")));
    prepare("t2", writing(putOf("b", "1"), putOf("a", "2")));
    assertThat(kv.put("b", "3").revision()).isEqualTo(2);
  }

  @Test
  void a_transaction_of_one_keyspace_obeys_the_same_rules_and_is_done_at_once() {
    assertThat(atOnce(new TransactionPart(List.of(NO_A), List.of(putOf("a", "1")))))
        .isEqualTo(new KvResponse.Commit(2));
    assertThat(atOnce(new TransactionPart(List.of(NO_A), List.of(putOf("a", "2")))))
        .isEqualTo(changed("a"));
    prepare("t", reading(seen("a", 2, 1)));
    assertThat(atOnce(writing(putOf("a", "2")))).isEqualTo(lockedBy("t"));
    assertThat(atOnce(reading(seen("a", 2, 1)))).isEqualTo(new KvResponse.Commit(2));
    assertThat(value("a")).isEqualTo("1");
  }

  // ---- plain clients beside them

  @Test
  void a_plain_write_of_a_locked_key_is_refused_and_names_the_lock_holders() {
    prepare("t1", reading(NO_A));
    prepare("t2", writing(putOf("b", "1")));
    assertThat(kv.apply(putOf("a", "1"))).isEqualTo(lockedBy("t1"));
    assertThat(kv.apply(deletionOf("a", "c"))).isEqualTo(lockedBy("t1", "t2"));
    assertThat(kv.apply(txnOf(putOf("z", "1"), putOf("b", "2")))).isEqualTo(lockedBy("t2"));
    assertThat(kv.revision()).isEqualTo(1);
    assertThat(kv.put("c", "1").revision()).isEqualTo(2);
  }

  /// What it would read may be about to change, and with it the branch that runs.
  @Test
  void a_txn_is_refused_if_another_transaction_writes_keys_that_it_reads() {
    prepare("t", writing(putOf("a", "1")));
    Compare noA = new Compare(bytes("a"), Compare.Relation.EQUAL, new Compare.Operand.Version(0));
    assertThat(kv.apply(new Command.Txn(List.of(noA), List.of(putOf("z", "1")), List.of())))
        .isEqualTo(lockedBy("t"));
    assertThat(kv.apply(txnOf(putOf("z", "1"), Ranges.key("a").build()))).isEqualTo(lockedBy("t"));
    assertThat(kv.apply(txnOf(txnOf(putOf("a", "1"))))).isEqualTo(lockedBy("t"));
  }

  @Test
  void reads_learn_which_transactions_they_must_wait_for() {
    prepare("t1", writing(putOf("a", "1")));
    prepare("t2", reading(seen("b", 1, 0)));
    assertThat(kv.store().lockHolders(Ranges.key("a").build())).containsExactly(bytes("t1"));
    assertThat(kv.store().lockHolders(Ranges.between("", "\0").build()))
        .containsExactly(bytes("t1"));
    assertThat(kv.store().lockHolders(Ranges.key("b").build())).isEmpty();
    assertThat(kv.store().lockHolders(Ranges.key("a").at(1).build()))
        .as("the past does not change")
        .isEmpty();
  }

  @Test
  void compactions_ignore_locks() {
    kv.put("a", "1");
    kv.put("a", "2");
    prepare("t", new TransactionPart(List.of(seen("a", 3, 1)), List.of(putOf("a", "3"))));
    kv.compactCompletely(3);
    commit("t");
    assertThat(value("a")).isEqualTo("3");
  }
}
