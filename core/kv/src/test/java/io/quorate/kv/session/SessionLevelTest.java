package io.quorate.kv.session;

import static io.quorate.kv.session.SessionLevel.CAUSAL;
import static io.quorate.kv.session.SessionLevel.MONOTONIC_READS;
import static io.quorate.kv.session.SessionLevel.READ_YOUR_WRITES;
import static io.quorate.kv.session.SessionLevel.SEQUENTIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Which state may answer the next read of a session. The store begins at revision 1.
class SessionLevelTest {
  private static final KvOperation GET_X = get("x");
  private static final KvOperation GET_Y = get("y");
  private static final KvOperation GET_ALL =
      new KvOperation.Range(Bytes.utf8("a"), Bytes.utf8("z"));

  private final KvStore store = new KvStore();
  private Dependencies session = Dependencies.NONE;

  private static KvOperation get(String key) {
    return new KvOperation.Range(Bytes.utf8(key));
  }

  private static Command.Put put(String key) {
    return new Command.Put(Bytes.utf8(key), Bytes.utf8("v"));
  }

  private static Command.Txn txn(KvOperation... ops) {
    return new Command.Txn(List.of(), List.of(ops), List.of());
  }

  /// A write of another session.
  private void others(Command write) {
    var _ = store.apply(KvCodec.encode(write));
  }

  private <C extends Command & KvOperation> void writes(C command) {
    session = session.after(command, (KvResponse) store.apply(KvCodec.encode(command)));
  }

  private void reads(KvOperation request) {
    KvResponse answer =
        request instanceof KvOperation.Range range
            ? (KvResponse) store.range(range)
            : (KvResponse) store.view().read((Command.Txn) request);
    session = session.after(request, answer);
  }

  private long revision(SessionLevel level, KvOperation read) {
    return level.revision(session, read);
  }

  @Test
  void a_new_session_accepts_any_state() {
    for (SessionLevel level : SessionLevel.values()) {
      assertThat(revision(level, GET_ALL)).isZero();
    }
  }

  /// Sequential consistency orders all reads and writes; a causal read of another key may come
  /// before the session's own write.
  @Test
  void a_write_counts_for_its_own_key_and_at_the_sequential_level_for_all() {
    writes(put("x"));
    assertThat(revision(MONOTONIC_READS, GET_X)).isZero();
    assertThat(revision(READ_YOUR_WRITES, GET_X)).isEqualTo(2);
    assertThat(revision(CAUSAL, GET_X)).isEqualTo(2);
    assertThat(revision(READ_YOUR_WRITES, GET_Y)).isZero();
    assertThat(revision(CAUSAL, GET_Y)).isZero();
    assertThat(revision(SEQUENTIAL, GET_Y)).isEqualTo(2);
    assertThat(revision(CAUSAL, GET_ALL)).isEqualTo(2);
    assertThat(revision(CAUSAL, txn(GET_Y, GET_X))).isEqualTo(2);
  }

  /// The value may depend on any write before it, so this holds for other keys, too.
  @Test
  void a_read_depends_on_the_write_that_it_has_returned_and_on_no_later_one() {
    others(put("x"));
    others(put("y"));
    reads(GET_X);
    assertThat(revision(MONOTONIC_READS, GET_Y)).isEqualTo(2);
    assertThat(revision(CAUSAL, GET_Y)).isEqualTo(2);
    assertThat(revision(SEQUENTIAL, GET_Y)).isEqualTo(2);
    assertThat(revision(READ_YOUR_WRITES, GET_X)).isZero();
  }

  @Test
  void an_absent_key_may_have_been_deleted_by_any_write() {
    others(put("x"));
    others(new Command.DeleteRange(Bytes.utf8("x")));
    others(put("y"));
    reads(GET_X);
    assertThat(revision(MONOTONIC_READS, GET_X)).isEqualTo(4);
  }

  @Test
  void a_range_depends_on_all_writes_since_it_may_miss_deleted_keys() {
    others(put("x"));
    others(put("unrelated"));
    reads(new KvOperation.Range(Bytes.utf8("x"), Bytes.utf8("y")));
    assertThat(revision(MONOTONIC_READS, GET_X)).isEqualTo(3);
  }

  /// The client knows from an answer of another replica that the revision exists.
  @Test
  void a_read_of_a_past_revision_needs_a_state_that_has_it() {
    KvOperation past = new KvOperation.Range(Bytes.utf8("y"), Bytes.EMPTY, 0, 7);
    for (SessionLevel level : SessionLevel.values()) {
      assertThat(revision(level, past)).isEqualTo(7);
      assertThat(revision(level, txn(GET_X, past))).isEqualTo(7);
    }
  }

  @Test
  void a_txn_depends_on_what_it_compares_and_reads() {
    others(put("x"));
    others(put("y"));
    reads(txn(GET_X));
    assertThat(revision(MONOTONIC_READS, GET_X)).isEqualTo(2);
    Compare absent =
        new Compare(Bytes.utf8("z"), Compare.Relation.EQUAL, new Compare.Operand.Version(0));
    reads(new Command.Txn(List.of(absent), List.of(), List.of()));
    assertThat(revision(MONOTONIC_READS, GET_X)).isEqualTo(3);
  }

  @Test
  void only_the_branch_that_was_executed_counts() {
    Compare absent =
        new Compare(Bytes.utf8("x"), Compare.Relation.EQUAL, new Compare.Operand.Version(0));
    writes(new Command.Txn(List.of(absent), List.of(put("x")), List.of(put("y"))));
    assertThat(revision(READ_YOUR_WRITES, GET_X)).isEqualTo(2);
    assertThat(revision(READ_YOUR_WRITES, GET_Y)).isZero();
  }

  /// Such an answer depends on earlier writes of others.
  @Test
  void a_write_that_tells_what_was_there_is_a_read_as_well() {
    others(put("x"));
    writes(new Command.Put(Bytes.utf8("x"), Bytes.EMPTY, 0, true, false, false));
    assertThat(revision(MONOTONIC_READS, GET_Y)).isEqualTo(3);
    writes(new Command.DeleteRange(Bytes.utf8("x")));
    assertThat(revision(MONOTONIC_READS, GET_Y)).isEqualTo(4);
  }

  @Test
  void a_deletion_that_finds_nothing_counts_as_well() {
    others(put("x"));
    others(new Command.DeleteRange(Bytes.utf8("x")));
    writes(new Command.DeleteRange(Bytes.utf8("x")));
    assertThat(store.revision()).isEqualTo(3);
    assertThat(revision(READ_YOUR_WRITES, GET_X)).isEqualTo(3);
  }

  @Test
  void a_deleted_range_counts_for_all_keys() {
    others(put("x"));
    writes(new Command.DeleteRange(Bytes.utf8("x"), Bytes.utf8("z"), false));
    assertThat(revision(READ_YOUR_WRITES, GET_Y)).isEqualTo(3);
  }

  /// Forgetting a write must never let a read miss it.
  @Test
  void forgotten_writes_count_for_all_keys() {
    for (int i = 0; i <= LatestWrites.KEYS_MAX + 1; i++) {
      writes(put("k" + i));
    }
    assertThat(session.written().byKey()).hasSize(LatestWrites.KEYS_MAX);
    assertThat(revision(READ_YOUR_WRITES, get("k0"))).isEqualTo(3);
    assertThat(revision(READ_YOUR_WRITES, get("k1"))).isEqualTo(3);
    assertThat(revision(READ_YOUR_WRITES, get("k2"))).isEqualTo(4);
    assertThat(revision(READ_YOUR_WRITES, GET_X)).isEqualTo(3);
  }
}
