package io.quorate.runtime.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.HardState;
import io.quorate.protocol.raft.RaftWrite;
import io.quorate.runtime.Notes;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.wal.DamagedLogException;
import io.quorate.wal.FileDisk;
import io.quorate.wal.Identity;
import io.quorate.wal.LogRecord;
import io.quorate.wal.Wal;
import io.quorate.wal.WalOptions;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The log of a single node is damaged.
class SalvagedLogTest {
  private static final long GROUP = 7;
  private static final NodeId SELF = new NodeId(1);
  private static final Configuration ALONE = Configuration.of(List.of(SELF));
  private static final WalOptions OPTIONS = new WalOptions(Runnable::run).withSegmentBytes(1 << 20);

  @TempDir Path directory;

  private final RecordCodec codec = new RecordCodec();

  /// Five notes, each in a batch of its own.
  @BeforeEach
  void write() throws IOException {
    Wal wal = Wal.create(FileDisk.open(directory), new Identity(77, 1, 5), OPTIONS);
    wal.append(List.of(codec.encodeBase(GROUP, new SnapshotHead(0, 0, ALONE))));
    append(wal, new Entry(1, 1, new Content.NoOp(1)));
    for (int i = 1; i <= 5; i++) {
      append(wal, note(1, i + 1, "note " + i));
    }
    wal.close();
  }

  private static Entry note(long term, long index, String text) {
    return new Entry(term, index, new Content.Command(new RequestId(9, index), Bytes.utf8(text)));
  }

  private void append(Wal wal, Entry entry) {
    HardState voted = new HardState(entry.term(), Optional.of(SELF));
    wal.append(
        codec.encode(GROUP, new RaftWrite(Optional.of(voted), Optional.empty(), List.of(entry))));
  }

  private void damage(String text) throws IOException {
    Path segment = directory.resolve("0000000000000001.wal");
    byte[] content = Files.readAllBytes(segment);
    byte[] wanted = text.getBytes(StandardCharsets.UTF_8);
    int at = 0;
    while (!Arrays.equals(content, at, at + wanted.length, wanted, 0, wanted.length)) {
      at++;
    }
    damage(at);
  }

  private void damage(int at) throws IOException {
    Path segment = directory.resolve("0000000000000001.wal");
    byte[] content = Files.readAllBytes(segment);
    content[at] ^= 1;
    Files.write(segment, content);
  }

  /// What is left, before and after the log was replaced.
  private List<String> recovered() throws IOException {
    List<String> left;
    try (StoppedNode node = StoppedNode.open(directory)) {
      assertThat(node.damage()).isPresent();
      left = texts(node);
    }
    try (StoppedNode node = StoppedNode.open(directory)) {
      assertThat(node.damage()).as("nothing was changed").isPresent();
      node.makeOnlyMember(Map.of(), new TreeMap<>());
    }
    try (StoppedNode node = StoppedNode.open(directory)) {
      assertThat(node.damage()).isEmpty();
      assertThat(texts(node)).isEqualTo(left);
    }
    return left;
  }

  private static List<String> texts(StoppedNode node) throws IOException {
    Notes notes = new Notes();
    node.replay(GROUP, notes);
    return notes.texts();
  }

  @Test
  void nothing_is_lost_with_the_manifest() throws IOException {
    Files.delete(directory.resolve("manifest"));
    assertThat(recovered()).containsExactly("note 1", "note 2", "note 3", "note 4", "note 5");
  }

  /// A record for each entry, as one client writes them. This takes about a second; it would take
  /// minutes if each record meant a look at all entries before it.
  @Test
  @Timeout(30)
  void a_long_log_is_read_in_linear_time() throws IOException {
    Wal wal = Wal.open(FileDisk.open(directory), OPTIONS, 77, 1, (_, _, _, _) -> {}).wal();
    int last = 100_000;
    List<LogRecord> records = new ArrayList<>();
    for (int i = 6; i <= last; i++) {
      Entry entry = note(1, i + 1, "note " + i);
      records.addAll(
          codec.encode(GROUP, new RaftWrite(Optional.empty(), Optional.empty(), List.of(entry))));
    }
    for (int i = 0; i < records.size(); i += 1000) {
      wal.append(records.subList(i, Math.min(i + 1000, records.size())));
    }
    wal.close();
    Files.delete(directory.resolve("manifest"));
    assertThat(recovered()).hasSize(last).endsWith("note " + last);
  }

  @Test
  void nothing_is_lost_with_the_header_of_a_segment() throws IOException {
    damage(20);
    assertThat(recovered()).containsExactly("note 1", "note 2", "note 3", "note 4", "note 5");
  }

  @Test
  void nothing_is_lost_with_the_record_that_begins_a_group() throws IOException {
    damage(512 + 40 + 30);
    assertThat(recovered()).containsExactly("note 1", "note 2", "note 3", "note 4", "note 5");
  }

  /// The node has ended before it had a copy of the last snapshot, and before it made the log
  /// shorter.
  @Test
  void nothing_is_lost_with_the_last_snapshot_if_the_log_continues_the_one_before()
      throws IOException {
    writeSnapshot(2);
    Path damaged = writeSnapshot(4);
    byte[] content = Files.readAllBytes(damaged);
    content[content.length / 2] ^= 1;
    Files.write(damaged, content);
    assertThat(recovered()).containsExactly("note 1", "note 2", "note 3", "note 4", "note 5");
    assertThat(damaged).doesNotExist();
  }

  @Test
  void what_follows_a_lost_entry_is_lost() throws IOException {
    damage("note 3");
    assertThat(recovered()).containsExactly("note 1", "note 2");
  }

  /// Most of a log is older than the last snapshot.
  @Test
  void nothing_is_lost_with_entries_that_a_snapshot_covers() throws IOException {
    writeSnapshot(3);
    damage("note 2");
    assertThat(recovered()).containsExactly("note 1", "note 2", "note 3", "note 4", "note 5");
  }

  /// Writes a snapshot with the first notes.
  private Path writeSnapshot(int count) throws IOException {
    Notes notes = new Notes();
    for (int i = 1; i <= count; i++) {
      notes.apply(i + 1, Bytes.utf8("note " + i));
    }
    try (FileDisk disk = FileDisk.open(directory)) {
      SnapshotHead head = new SnapshotHead(1, count + 1, ALONE);
      SnapshotStore store = SnapshotStore.open(disk);
      Snapshot written =
          store.write(
              GROUP,
              head.index(),
              new SnapshotMetadata(head, 0, 0).encode(),
              notes.view()::writeTo);
      return Path.of(store.path(written));
    }
  }

  /// The first entry of the later leader is lost, which has replaced a note.
  @Test
  void entries_of_two_leaders_are_not_mixed() throws IOException {
    Wal wal = Wal.open(FileDisk.open(directory), OPTIONS, 77, 1, (_, _, _, _) -> {}).wal();
    append(wal, new Entry(2, 5, new Content.NoOp(2)));
    append(wal, note(2, 6, "lost"));
    append(wal, note(2, 7, "later"));
    wal.close();
    damage("lost");
    assertThat(recovered()).containsExactly("note 1", "note 2", "note 3");
  }

  @Test
  void without_the_beginning_of_the_log_nothing_is_left() throws IOException {
    Files.delete(directory.resolve("0000000000000001.wal"));
    assertThatThrownBy(() -> StoppedNode.open(directory)).isInstanceOf(DamagedLogException.class);
  }
}
