package io.quorate.runtime.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Write;
import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.MultiPaxosWrite;
import io.quorate.protocol.multipaxos.Value;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.HardState;
import io.quorate.protocol.raft.RaftWrite;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.Notes;
import io.quorate.runtime.codec.Lineage;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.wal.FileDisk;
import io.quorate.wal.Identity;
import io.quorate.wal.Wal;
import io.quorate.wal.WalOptions;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A member has acknowledged three entries, and knows of no commit.
class ReadOnlyNodeTest {
  private static final long GROUP = 7;
  private static final NodeId LEADER = new NodeId(2);
  private static final Configuration MEMBERS = Configuration.of(List.of(new NodeId(1), LEADER));

  @TempDir private Path directory;
  @TempDir private Path scratch;

  private void write(EngineName engine, Lineage.Standing standing) throws IOException {
    WalOptions options = new WalOptions(Runnable::run).withSegmentBytes(1 << 20);
    RecordCodec codec = new RecordCodec();
    try (Wal wal = Wal.create(FileDisk.open(directory), new Identity(77, 1, 5), options)) {
      wal.append(List.of(EngineKind.of(engine).founding(codec, GROUP, MEMBERS)));
      for (int index = 1; index <= 3; index++) {
        wal.append(codec.encode(GROUP, entry(engine, index)));
      }
      wal.append(List.of(codec.encode(Lineage.FIRST.with(standing))));
    }
  }

  /// The first entry begins the term.
  private static Write entry(EngineName engine, int index) {
    Content content =
        index == 1
            ? new Content.NoOp(0)
            : new Content.Command(new RequestId(9, index), Bytes.utf8("note " + index));
    Ballot ballot = new Ballot(5, LEADER);
    return switch (engine) {
      case RAFT ->
          new RaftWrite(
              Optional.of(new HardState(5, Optional.of(LEADER))),
              Optional.empty(),
              List.of(new Entry(5, index, content)));
      case MULTI_PAXOS ->
          new MultiPaxosWrite(
              List.of(
                  new MultiPaxosRecord.Promised(ballot),
                  new MultiPaxosRecord.AcceptedValues(
                      List.of(new Accepted(index, ballot, new Value(5, content))))));
    };
  }

  private static List<String> notes(ReadOnlyNode node) throws IOException {
    Notes notes = new Notes();
    node.replay(GROUP, notes, List.of());
    return notes.texts();
  }

  @ParameterizedTest
  @EnumSource
  void the_whole_log_is_replayed_whatever_the_standing_of_the_directory(EngineName engine)
      throws IOException {
    Path parent = directory;
    for (Lineage.Standing standing : Lineage.Standing.values()) {
      directory = parent.resolve(standing.name());
      write(engine, standing);
      try (ReadOnlyNode node = ReadOnlyNode.open(directory, scratch)) {
        assertThat(node.extent(GROUP)).contains(new GroupExtent(5, 3, 0, MEMBERS));
        assertThat(notes(node)).containsExactly("note 2", "note 3");
        assertThat(node.damage(GROUP)).isEmpty();
        assertThat(node.isOlderCopy()).isEqualTo(standing == Lineage.Standing.ROLLED_BACK);
        assertThat(node.isSuperseded()).isEqualTo(standing == Lineage.Standing.SUPERSEDED);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void of_a_damaged_log_the_entries_before_the_damage_are_left(EngineName engine)
      throws IOException {
    write(engine, Lineage.Standing.GOOD);
    Path segment = directory.resolve("0000000000000001.wal");
    Files.writeString(
        segment, Files.readString(segment, ISO_8859_1).replace("note 3", "note 4"), ISO_8859_1);
    try (ReadOnlyNode node = ReadOnlyNode.open(directory, scratch)) {
      assertThat(node.damage(GROUP).orElseThrow()).contains(segment + " is damaged");
      assertThat(notes(node)).containsExactly("note 2");
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_damaged_snapshot_counts_only_if_the_log_lacks_its_entries(EngineName engine)
      throws IOException {
    write(engine, Lineage.Standing.GOOD);
    for (int index : new int[] {3, 4}) {
      try (FileDisk disk = FileDisk.open(directory)) {
        SnapshotStore store = SnapshotStore.open(disk);
        SnapshotMetadata metadata = new SnapshotMetadata(new SnapshotHead(5, index, MEMBERS), 0, 0);
        var written = store.write(GROUP, index, metadata.encode(), new Notes().view()::writeTo);
        Files.writeString(Path.of(store.path(written)), "damaged");
      }
      try (ReadOnlyNode node = ReadOnlyNode.open(directory, scratch)) {
        assertThat(node.damage(GROUP).isPresent()).isEqualTo(index > 3);
        assertThat(notes(node)).containsExactly("note 2", "note 3");
      }
    }
  }
}
