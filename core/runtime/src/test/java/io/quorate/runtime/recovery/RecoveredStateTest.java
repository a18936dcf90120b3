package io.quorate.runtime.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.Value;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.HardState;
import io.quorate.protocol.raft.RaftState;
import io.quorate.protocol.raft.RaftWrite;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.codec.GroupCopy;
import io.quorate.runtime.codec.MalformedException;
import io.quorate.runtime.codec.Mark;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.wal.LogRecord;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecoveredStateTest {
  private static final long SEGMENT = 1;
  private static final Configuration MEMBERS =
      Configuration.of(List.of(new NodeId(1), new NodeId(2), new NodeId(3)));

  private final RecordCodec codec = new RecordCodec();
  private RecoveredState recovery = new RecoveredState();

  @Test
  void a_first_start_finds_nothing() {
    assertThat(recovery.group(1)).isEmpty();
    assertThat(recovery.incarnation(new NodeId(2))).isEmpty();
  }

  @Test
  void a_group_is_the_sum_of_its_records() {
    found(1);
    write(1, hardState(1, 2), entry(1, 1), entry(1, 2));
    write(1, hardState(2, 3));
    write(1, Optional.empty(), entry(2, 3));
    assertThat(state(1))
        .isEqualTo(
            RaftState.initial(MEMBERS)
                .withHardState(new HardState(2, Optional.of(new NodeId(3))))
                .withEntries(List.of(entry(1, 1), entry(1, 2), entry(2, 3))));
  }

  /// A copy that runs alone applies its log, and may take a snapshot. That repeats its last vote.
  @Test
  void only_entries_make_a_run_count_for_an_older_copy() {
    found(1);
    write(1, hardState(1, 2), entry(1, 1));
    endBatch(new Mark(1, 10, 1));
    write(1, hardState(1, 2));
    endBatch(new Mark(2, 20, 1));
    assertThat(copy().end().runs()).containsExactly(10L, 30L);

    write(1, hardState(2, 2), new Entry(2, 2, new Content.NoOp(2)));
    endBatch(new Mark(2, 20, 2));
    assertThat(copy().end().runs()).containsExactly(20L, 30L);
    assertThat(copy().lastWrite().runs()).containsExactly(10L, 30L);
  }

  private void endBatch(Mark own) {
    recovery.replay(
        SEGMENT, codec.encodeMarks(new NodeId(1), own, Map.of(new NodeId(2), new Mark(1, 30, 1))));
  }

  private GroupCopy copy() {
    return recovery.copies(new NodeId(1), WriteFilter.ALL_COMMANDS, 1).get(1L);
  }

  @Test
  void later_entries_replace_earlier_ones_and_all_that_followed() {
    found(1);
    write(1, Optional.empty(), entry(1, 1), entry(1, 2), entry(1, 3));
    write(1, Optional.empty(), entry(2, 2));
    assertThat(state(1).entries()).containsExactly(entry(1, 1), entry(2, 2));
  }

  @Test
  void groups_are_independent() {
    found(1);
    found(2);
    write(1, Optional.empty(), entry(1, 1));
    write(2, hardState(7, 1), entry(7, 1), entry(7, 2));
    write(1, Optional.empty(), entry(1, 2));
    assertThat(state(1).entries()).containsExactly(entry(1, 1), entry(1, 2));
    recovery.hosted(1);
    assertThat(recovery.group(1)).as("a replica holds it now").isEmpty();
    assertThat(state(2).hardState().term()).isEqualTo(7);
    assertThat(recovery.group(3)).isEmpty();
  }

  @Test
  void incarnations_are_recovered() {
    recovery.replay(SEGMENT, codec.encodeIncarnation(new NodeId(2), 77));
    recovery.replay(SEGMENT, codec.encodeIncarnation(new NodeId(3), -1));
    assertThat(recovery.incarnation(new NodeId(2))).contains(77L);
    assertThat(recovery.incarnation(new NodeId(3))).contains(-1L);
  }

  @Test
  void a_gap_between_entries_is_refused() {
    found(1);
    write(1, Optional.empty(), entry(1, 1));
    write(1, Optional.empty(), entry(1, 3));
    write(1, Optional.empty(), entry(1, 4));
    assertThatThrownBy(() -> state(1))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage(
            "the log of group 1 has a gap: 1 entries follow index 0, and the next one is 3");
  }

  @Test
  void a_missing_snapshot_is_detected() {
    found(1);
    write(1, Optional.empty(), entry(1, 1));
    restart(1, 4, 10);
    write(2, Optional.empty(), entry(4, 11));
    assertThat(recovery.withoutSnapshot()).containsExactly(1L, 2L);
  }

  /// The snapshot is deleted before the segments that refer to it.
  @Test
  void a_group_that_was_dropped_needs_no_snapshot() {
    found(1);
    restart(1, 4, 10);
    recovery.replay(SEGMENT, codec.encodeDropped(1));
    write(1, Optional.empty(), entry(4, 11));
    assertThat(recovery.withoutSnapshot()).isEmpty();
  }

  @Test
  void records_of_a_group_before_its_first_one_are_refused() {
    for (LogRecord record :
        codec.encode(1, new RaftWrite(hardState(1, 1), Optional.empty(), List.of(entry(1, 1))))) {
      recovery.replay(SEGMENT, record);
      assertThatThrownBy(() -> recovery.group(1))
          .isInstanceOf(IllegalStateException.class)
          .hasMessage("the log of group 1 does not begin with the record that creates the group");
    }
  }

  /// The first records of a dropped group can be deleted before the others.
  @Test
  void remaining_records_of_a_dropped_group_are_ignored() {
    write(1, Optional.empty(), entry(1, 1));
    recovery.replay(SEGMENT, codec.encodeDropped(1));
    assertThat(recovery.group(1)).isEmpty();
    assertThat(recovery.dropped()).containsExactly(1L);
  }

  // ---- behind a snapshot

  /// A snapshot of group 1 after this entry is in the directory.
  private RecoveredState behindSnapshot(long term, long index) throws IOException {
    return behindSnapshot(term, index, Long.MAX_VALUE);
  }

  private RecoveredState behindSnapshot(long term, long index, long keptBytes) throws IOException {
    SnapshotStore store = SnapshotStore.open(new MemoryDisk());
    SnapshotMetadata facts = new SnapshotMetadata(new SnapshotHead(term, index, 0, MEMBERS), 0, 0);
    store.write(1, index, facts.encode(), _ -> {});
    return RecoveredState.from(store, keptBytes);
  }

  @Test
  void the_log_of_a_group_with_a_snapshot_may_begin_after_it() throws IOException {
    recovery = behindSnapshot(1, 2);
    write(1, hardState(3, 1), entry(1, 3), entry(3, 4));
    RaftState state = state(1);
    assertThat(state.base()).isEqualTo(new EntryId(1, 2));
    assertThat(state.snapshot().index()).isEqualTo(2);
    assertThat(state.entries()).containsExactly(entry(1, 3), entry(3, 4));
  }

  /// Of the first entry that is left only the name is needed.
  @Test
  void the_log_of_a_group_with_a_snapshot_may_begin_before_its_end() throws IOException {
    recovery = behindSnapshot(2, 4);
    write(1, Optional.empty(), entry(1, 3), entry(2, 4), entry(2, 5));
    assertThat(state(1).base()).isEqualTo(new EntryId(1, 3));
  }

  /// The record that these replace was in a segment that is gone.
  @Test
  void a_log_may_begin_with_entries_that_others_replace_later() throws IOException {
    recovery = behindSnapshot(2, 4);
    write(1, Optional.empty(), entry(1, 4), entry(1, 5));
    write(1, Optional.empty(), entry(2, 3), entry(2, 4), entry(2, 5));
    assertThat(state(1).base()).isEqualTo(new EntryId(2, 3));
  }

  /// The files may contain more entries than fit into memory.
  @Test
  void few_entries_before_the_snapshot_stay_in_memory() throws IOException {
    recovery = behindSnapshot(1, 90, 10 * SnapshotOptions.ENTRY_OVERHEAD);
    found(1);
    for (int i = 1; i <= 100; i++) {
      write(1, Optional.empty(), entry(1, i));
    }
    RaftState state = state(1);
    assertThat(state.base().index()).isBetween(80L, 89L);
    assertThat(state.entries()).endsWith(entry(1, 100)).hasSize((int) (100 - state.base().index()));
  }

  /// The tail was never committed, and is replaced from before what was kept of it.
  @Test
  void entries_can_replace_some_that_are_not_in_memory() throws IOException {
    recovery = behindSnapshot(2, 90, 10 * SnapshotOptions.ENTRY_OVERHEAD);
    found(1);
    for (int i = 1; i <= 95; i++) {
      write(1, Optional.empty(), entry(1, i));
    }
    for (int i = 50; i <= 91; i++) {
      write(1, Optional.empty(), entry(2, i));
    }
    RaftState state = state(1);
    assertThat(state.base()).isEqualTo(new EntryId(2, state.base().index()));
    assertThat(state.base().index()).isBetween(80L, 89L);
    assertThat(state.entries()).endsWith(entry(2, 90), entry(2, 91));
  }

  @Test
  void few_values_before_the_snapshot_stay_in_memory_with_multi_paxos() throws IOException {
    recovery = behindSnapshot(1, 90, 10 * SnapshotOptions.ENTRY_OVERHEAD);
    recovery.replay(SEGMENT, new EngineKind.MultiPaxos().founding(codec, 1, MEMBERS));
    Ballot ballot = new Ballot(1, new NodeId(1));
    for (int i = 1; i <= 100; i++) {
      Accepted accepted = new Accepted(i, ballot, new Value(1, entry(1, i).content()));
      recovery.replay(
          SEGMENT, codec.encode(1, new MultiPaxosRecord.AcceptedValues(List.of(accepted))));
    }
    recovery.replay(SEGMENT, codec.encode(1, new MultiPaxosRecord.Chosen(100, 0, false)));
    GroupLog log = recovery.group(1).orElseThrow().log();
    assertThat(log.newBeginning(codec)).isEmpty();
    Engine started = log.start(new NodeId(1), new EngineKind.MultiPaxos(), EngineOptions.DEFAULT);
    assertThat(started.evictedIndex()).isBetween(80L, 89L);
    assertThat(started.status().baseIndex()).isOne();
    assertThat(started.status().lastIndex()).isEqualTo(100);
  }

  /// An uncommitted tail continued in this segment and was replaced. The previous segment, where it
  /// began, was deleted after the snapshot.
  @Test
  void a_log_may_begin_with_entries_behind_a_gap_that_others_replace_later() throws IOException {
    recovery = behindSnapshot(2, 4);
    write(1, Optional.empty(), entry(1, 8));
    write(1, hardState(2, 3), entry(1, 9));
    write(1, Optional.empty(), entry(2, 4), entry(2, 5));
    RaftState state = state(1);
    assertThat(state.base()).isEqualTo(new EntryId(2, 4));
    assertThat(state.entries()).containsExactly(entry(2, 5));
  }

  @Test
  void a_restarted_log_has_no_gap() throws IOException {
    recovery = behindSnapshot(2, 4);
    write(1, Optional.empty(), entry(1, 8));
    restart(1, 2, 4);
    write(1, Optional.empty(), entry(2, 5));
    assertThat(state(1).entries()).containsExactly(entry(2, 5));
  }

  @Test
  void a_gap_between_the_snapshot_and_the_log_is_refused() throws IOException {
    recovery = behindSnapshot(1, 2);
    write(1, Optional.empty(), entry(1, 4));
    assertThatThrownBy(() -> state(1))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage(
            "the log of group 1 has a gap: 0 entries follow index 2, and the next one is 4");
  }

  /// Another member's snapshot has come, and a crash before the log could begin anew.
  @Test
  void a_log_that_does_not_lead_to_the_snapshot_is_void() throws IOException {
    recovery = behindSnapshot(2, 3);
    found(1);
    write(1, hardState(2, 1), entry(1, 1), entry(1, 2), entry(1, 3), entry(1, 4));
    assertThat(state(1).base()).isEqualTo(new EntryId(2, 3));
    recovery = behindSnapshot(2, 30);
    found(1);
    write(1, hardState(2, 1), entry(1, 1));
    RaftState state = state(1);
    assertThat(state.entries()).isEmpty();
    assertThat(state.hardState().term()).isEqualTo(2);
  }

  @Test
  void a_record_restarts_the_log() throws IOException {
    recovery = behindSnapshot(2, 3);
    found(1);
    write(1, hardState(2, 1), entry(1, 1), entry(1, 2), entry(1, 3), entry(1, 4));
    restart(1, 2, 3);
    write(1, Optional.empty(), entry(2, 4));
    RaftState state = state(1);
    assertThat(state.base()).isEqualTo(new EntryId(2, 3));
    assertThat(state.entries()).containsExactly(entry(2, 4));
  }

  @Test
  void a_snapshot_without_a_log_is_refused() throws IOException {
    recovery = behindSnapshot(2, 3);
    assertThatThrownBy(() -> recovery.group(1)).isInstanceOf(IllegalStateException.class);
  }

  /// Otherwise everything that the group has written would be lost.
  @Test
  void a_second_first_record_is_refused() {
    found(1);
    write(1, Optional.empty(), entry(1, 1));
    assertThatThrownBy(() -> found(1))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("the log founds group 1 twice");
  }

  @Test
  void records_of_an_unknown_type_are_refused() {
    assertThatThrownBy(() ->
            recovery.replay(SEGMENT, new LogRecord(255, 1, new Parcel(Bytes.utf8("anything")))))
        .isInstanceOf(MalformedException.class)
        .hasMessage("unknown record type 255; a later release may have written it");
  }

  private RaftState state(long group) {
    return ((RaftGroupLog) recovery.group(group).orElseThrow().log()).state();
  }

  /// A group keeps the engine that it was founded with.
  @Test
  void a_log_of_another_engine_is_refused() {
    found(1);
    GroupLog raft = recovery.group(1).orElseThrow().log();
    EngineKind wanted = new EngineKind.MultiPaxos();
    assertThatThrownBy(() -> raft.start(new NodeId(1), wanted, EngineOptions.DEFAULT))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(
            "the log of group 1 was written by engine raft, but multi-paxos is configured");
    recovery.hosted(1);

    recovery.replay(SEGMENT, wanted.founding(codec, 1, Configuration.of(MEMBERS.voters())));
    GroupLog paxos = recovery.group(1).orElseThrow().log();
    assertThatThrownBy(
            () -> paxos.start(new NodeId(1), new EngineKind.Raft(), EngineOptions.DEFAULT))
        .hasMessageContaining("was written by engine multi-paxos, but raft is configured");
    assertThat(paxos.start(new NodeId(1), wanted, EngineOptions.DEFAULT).status().configuration())
        .isEqualTo(MEMBERS);
  }

  private void found(long group) {
    recovery.replay(SEGMENT, codec.encodeBase(group, RaftState.initial(MEMBERS).snapshot()));
  }

  private void restart(long group, long term, long index) {
    recovery.replay(SEGMENT, codec.encodeBase(group, new SnapshotHead(term, index, MEMBERS)));
  }

  private void write(long group, Optional<HardState> hardState, Entry... entries) {
    codec
        .encode(group, new RaftWrite(hardState, Optional.empty(), List.of(entries)))
        .forEach(record -> recovery.replay(SEGMENT, record));
  }

  private static Optional<HardState> hardState(long term, long vote) {
    return Optional.of(new HardState(term, Optional.of(new NodeId(vote))));
  }

  private static Entry entry(long term, long index) {
    return new Entry(
        term, index, new Content.Command(new RequestId(term, index), Bytes.utf8("x" + index)));
  }
}
