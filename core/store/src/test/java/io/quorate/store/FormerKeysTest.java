package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.state.KvStore;
import io.quorate.runtime.StateMachine;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Stores in format 1, with copies of the keys and a log of their changes. Each archive has the
/// files of one snapshot, and the same state as a complete snapshot.
class FormerKeysTest {
  private static final StoreOptions OPTIONS = new StoreOptions(300, 600, 4000, 5000, 0);
  private static final Bytes ALL = Bytes.wrap(new byte[1]);

  private final MemoryDisk disk = new MemoryDisk();
  private final KvStateMachine expected = new KvStateMachine();
  private TestFiles files;

  private void unpack(String name) throws IOException {
    try (var zip =
        new ZipInputStream(Objects.requireNonNull(getClass().getResourceAsStream(name)))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        byte[] content = zip.readAllBytes();
        if (entry.getName().equals("complete")) {
          expected.load(new ByteArrayInputStream(content)).run();
        } else {
          disk.put(entry.getName(), content);
        }
      }
    }
    files = new TestFiles(disk);
  }

  private KvStateMachine start() throws IOException {
    SnapshotStore store = SnapshotStore.open(disk);
    Snapshot snapshot = store.list().getFirst();
    try (InputStream content = store.content(snapshot)) {
      return load(content, store.files(snapshot));
    }
  }

  private KvStateMachine load(InputStream content, List<StateFile.Part> parts) throws IOException {
    KvStateMachine state = new KvStateMachine(OPTIONS, PageMemory.withCaches(0));
    state.useFiles(files);
    state.load(content, parts).run();
    return state;
  }

  private KvStateMachine restart(StateMachine.View view) throws IOException {
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    view.saveTo(saved);
    return load(new ByteArrayInputStream(saved.toByteArray()), view.files());
  }

  @ParameterizedTest
  @ValueSource(strings = {"format-1-with-copies.zip", "format-1-without-copy.zip"})
  void the_first_snapshot_moves_the_keys_to_their_present_files(String name) throws IOException {
    unpack(name);
    KvStateMachine state = start();
    var _ = state.runMaintenance();
    assertThat(files.requestedSnapshots).isOne();
    StateMachine.View view = state.view();
    assertThat(view.files())
        .extracting(StateFile.Part::file)
        .doesNotContainAnyElementsOf(files.released);
    assertThat(files.released).isNotEmpty();
    assertThat(restart(view).store().view().hash(0)).isEqualTo(expected.store().view().hash(0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"format-1-with-copies.zip", "format-1-without-copy.zip"})
  void no_key_is_lost_with_any_file(String name) throws IOException {
    unpack(name);
    for (String file : disk.list().stream().filter(it -> it.endsWith(".state")).toList()) {
      byte[] content = disk.content(file);
      disk.put(file, new byte[0]);
      assertThat(count(start().store())).as(file).isEqualTo(count(expected.store()));
      disk.put(file, content);
    }
  }

  private static Object count(KvStore store) {
    return List.of(store.view().count(), store.bytesInUse(), store.revision());
  }

  @Test
  void a_member_of_an_earlier_release_gets_format_1() throws IOException {
    unpack("format-1-with-copies.zip");
    KvStateMachine state = restart(start().view());
    Command.DeleteRange delete =
        new Command.DeleteRange(Bytes.utf8("key2"), Bytes.utf8("key4"), false);
    assertThat(state.store().apply(delete)).isEqualTo(expected.store().apply(delete));
    StateMachine.View former = state.view().inFormerFormat();
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    former.saveTo(saved);
    assertThat(saved.toByteArray()[0]).isEqualTo((byte) SavedLog.FORMER_FORMAT);
    assertThat(state.withSessions().view().inFormerFormat().files()).hasSameSizeAs(former.files());
    KvOperation.Range all = new KvOperation.Range(ALL, ALL);
    assertThat(restart(former).store().range(all)).isEqualTo(expected.store().range(all));
  }
}
