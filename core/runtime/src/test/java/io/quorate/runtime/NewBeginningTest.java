package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.MultiPaxosWrite;
import io.quorate.protocol.multipaxos.Value;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.HardState;
import io.quorate.protocol.raft.RaftWrite;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.runtime.recovery.GroupLog;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.wal.LogRecord;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A node fetched a snapshot at 20 and was killed before it could record that its log restarts
/// there. The log contains entries 6 to 25 of a leader of epoch 1 that were never committed. The
/// snapshot contains the entries that were committed instead in epoch 2.
///
/// Each start has to write that record first. Otherwise the next start would count the uncommitted
/// entries as committed, because later records have a higher commit index.
class NewBeginningTest {
  private static final long GROUP = 1;
  private static final NodeId SELF = new NodeId(3);
  private static final Configuration VOTERS =
      Configuration.of(List.of(new NodeId(1), new NodeId(2), SELF));
  private static final SnapshotHead AT_20 = new SnapshotHead(2, 20, 0, VOTERS);

  private final RecordCodec codec = new RecordCodec();
  private final List<LogRecord> records = new ArrayList<>();

  private void killedBeforeTheNewBeginning(EngineName engine) {
    records.add(EngineKind.of(engine).founding(codec, GROUP, VOTERS));
    switch (engine) {
      case RAFT -> {
        List<Entry> entries = new ArrayList<>();
        for (int index = 1; index <= 25; index++) {
          entries.add(new Entry(1, index, command(index)));
        }
        HardState voted = new HardState(1, Optional.of(new NodeId(1)));
        records.addAll(
            codec.encode(GROUP, new RaftWrite(Optional.of(voted), Optional.empty(), entries)));
      }
      case MULTI_PAXOS -> {
        Ballot ballot = new Ballot(1, new NodeId(1));
        List<Accepted> accepted = new ArrayList<>();
        for (int slot = 1; slot <= 25; slot++) {
          accepted.add(new Accepted(slot, ballot, new Value(1, command(slot))));
        }
        records.addAll(
            codec.encode(
                GROUP,
                new MultiPaxosWrite(
                    List.of(
                        new MultiPaxosRecord.Promised(ballot),
                        new MultiPaxosRecord.AcceptedValues(accepted),
                        new MultiPaxosRecord.Chosen(5, 0, false)))));
      }
    }
  }

  private static Content command(long index) {
    return new Content.Command(new RequestId(9, index), Bytes.utf8("uncommitted " + index));
  }

  private GroupLog log() throws IOException {
    SnapshotStore store = SnapshotStore.open(new MemoryDisk());
    store.write(GROUP, 20, new SnapshotMetadata(AT_20, 0, 0).encode(), _ -> {});
    RecoveredState recovery = RecoveredState.from(store);
    records.forEach(record -> recovery.replay(1, record));
    return recovery.group(GROUP).orElseThrow().log();
  }

  /// Other nodes may request the extent of the log before the group is hosted.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void reading_a_void_log_does_not_change_that_it_must_restart(EngineName engine)
      throws IOException {
    killedBeforeTheNewBeginning(engine);
    List<LogRecord> untouched = log().newBeginning(codec);
    assertThat(untouched).hasSize(1);
    GroupLog asked = log();
    var _ = asked.epoch();
    var _ = asked.extent();
    var _ = asked.configurations();
    var _ = asked.contents();
    var _ = asked.start(SELF, EngineKind.of(engine), EngineOptions.DEFAULT);
    assertThat(asked.newBeginning(codec)).hasToString(untouched.toString());
  }

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_restarted_log_is_found_by_the_next_start(EngineName engine) throws IOException {
    killedBeforeTheNewBeginning(engine);
    GroupLog first = log();
    Engine.Status started = status(first, engine);
    assertThat(started.baseIndex()).isEqualTo(20);
    records.addAll(first.newBeginning(codec));
    GroupLog second = log();
    assertThat(second.newBeginning(codec)).isEmpty();
    assertThat(status(second, engine)).isEqualTo(started);
  }

  /// An operator makes the node the whole group; the tool shows first how far the log reaches.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void recovery_of_a_lost_quorum_restarts_a_void_log(EngineName engine) throws IOException {
    killedBeforeTheNewBeginning(engine);
    GroupLog first = log();
    var _ = first.extent();
    records.addAll(first.asOnlyMember(codec, SELF, List.of(command(99))));
    GroupLog second = log();
    assertThat(second.newBeginning(codec)).isEmpty();
    Engine.Status status = status(second, engine);
    assertThat(status.baseIndex()).isEqualTo(20);
    assertThat(status.configuration()).isEqualTo(Configuration.of(List.of(SELF)));
    assertThat(second.contents()).endsWith(command(99));
    assertThat(second.epoch().number())
        .as("or a node with only the snapshot wins elections against nodes that hold more")
        .isGreaterThan(AT_20.epoch());
  }

  private static Engine.Status status(GroupLog log, EngineName engine) {
    return log.start(SELF, EngineKind.of(engine), EngineOptions.DEFAULT).status();
  }
}
