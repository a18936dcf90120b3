package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.InvariantViolation;
import io.quorate.net.HostPort;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.session.ResultCodec;
import io.quorate.runtime.session.SessionResult;
import io.quorate.runtime.session.Sessions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Nodes with real disks and sockets whose state is partly in files.
@Timeout(60)
class LiveStateFilesTest {
  private static final NodeId DAMAGED = new NodeId(3);
  private static final long SNAPSHOT_COMMANDS = 10;
  private static final NodeOptions OPTIONS =
      NodeOptions.DEFAULT
          .withEngineOptions(
              EngineOptions.DEFAULT.withTimeouts(Duration.ofMillis(300), Duration.ofMillis(30)))
          .withSnapshots(SnapshotOptions.DEFAULT.withEveryCommands(SNAPSHOT_COMMANDS));

  /// The results of sessions are not needed here.
  private static final ResultCodec<Integer> RESULTS =
      ResultCodec.of(result -> Bytes.utf8("" + result), text -> Integer.parseInt(text.toUtf8()));

  @TempDir private Path folder;
  private final Map<NodeId, HostPort> places = new TreeMap<>();
  private final Map<NodeId, LiveNode> nodes = new TreeMap<>();
  private final Map<NodeId, Group<Sessions<NotesInFiles, Integer>, SessionResult<Integer>>> groups =
      new TreeMap<>();

  @AfterEach
  void close() {
    nodes.values().forEach(LiveNode::close);
  }

  /// Starts three nodes and returns the number of their notes.
  private int startWithNotes() throws Exception {
    for (long id = 1; id <= 3; id++) {
      places.put(new NodeId(id), LiveMembersTest.freePort());
    }
    for (NodeId id : places.keySet()) {
      start(id);
    }
    int notes = 0;
    while (notes < 40 || mayWriteSnapshot(DAMAGED)) {
      notes++;
      Bytes command = Sessions.plainCommand(Bytes.utf8("note " + notes));
      assertThat(group(new NodeId(1)).submit(command).get(20, TimeUnit.SECONDS))
          .isInstanceOf(Outcome.Done.class);
      assertThat(read(DAMAGED, Consistency.LINEARIZABLE)).hasSize(notes);
    }

    return notes;
  }

  @Test
  void only_the_thread_of_its_node_may_use_the_state_of_a_replica() throws Exception {
    var _ = startWithNotes();
    var group = group(DAMAGED);
    assertThatThrownBy(() -> group.tell(Bytes.utf8("notice")))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("belongs to the thread");
    assertThatThrownBy(group::transferCandidates).isInstanceOf(InvariantViolation.class);
    assertThat(read(DAMAGED, Consistency.LINEARIZABLE)).contains("note 1");
  }

  @Test
  void a_node_fetches_what_is_damaged_from_the_others() throws Exception {
    int notes = startWithNotes();
    for (Path file : stateFiles()) {
      damage(file);
    }
    assertThat(read(DAMAGED, Consistency.SERIALIZABLE)).contains("cannot be read");
    for (int i = 0; read(DAMAGED, Consistency.SERIALIZABLE).contains("cannot be read"); i++) {
      assertThat(i).isLessThan(1000);
      Thread.sleep(10);
    }
    assertThat(read(DAMAGED, Consistency.LINEARIZABLE))
        .hasSize(notes)
        .contains("note 1", "note 40");
  }

  /// Node 2 is down, so node 1 cannot end its rebuild before node 3 has asked it.
  @Test
  void a_node_that_is_reopened_with_state_machines_sends_parts_during_its_rebuild()
      throws Exception {
    int notes = startWithNotes();
    NodeId rebuilding = new NodeId(1);
    NodeId stopped = new NodeId(2);
    nodes.get(rebuilding).snapshot(1, Duration.ofSeconds(20));
    nodes.remove(rebuilding).close();
    nodes.remove(stopped).close();
    Files.delete(folder.resolve(rebuilding.toString()).resolve("manifest"));
    CompletableFuture<LiveNode> reopened =
        CompletableFuture.supplyAsync(
            () -> LiveNode.reopen(settings(rebuilding), _ -> Optional.of(newState())),
            Thread.ofPlatform().daemon()::start);
    for (Path file : stateFiles()) {
      damage(file);
    }
    try {
      LiveMembersTest.await(
          () -> !read(DAMAGED, Consistency.SERIALIZABLE).contains("cannot be read"));
      assertThat(read(DAMAGED, Consistency.SERIALIZABLE))
          .hasSize(notes)
          .doesNotContain(NotesInFiles.LOST);
    } finally {
      start(stopped);
      reopened.get().close();
    }
  }

  /// Its files change then.
  private boolean mayWriteSnapshot(NodeId id) {
    ReplicaStatus status = group(id).status();
    return status.appliedIndex() - status.snapshotIndex() >= SNAPSHOT_COMMANDS;
  }

  private static void damage(Path file) throws IOException {
    try (SeekableByteChannel content =
        Files.newByteChannel(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      long last = content.size() - 1;
      ByteBuffer end = ByteBuffer.allocate(1);
      content.position(last).read(end);
      content.position(last).write(end.put(0, (byte) (end.get(0) ^ 1)).flip());
    } catch (NoSuchFileException _) {
      // The node has just deleted it, because no snapshot needs it any more.
    }
  }

  private List<Path> stateFiles() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve(DAMAGED.toString()))) {
      List<Path> found = files.filter(file -> file.toString().endsWith(".state")).toList();
      assertThat(found).isNotEmpty();
      return found;
    }
  }

  private LiveNode.Settings settings(NodeId id) {
    return LiveNode.Settings.of(folder.resolve(id.toString()), 7, id, places).withOptions(OPTIONS);
  }

  private static Sessions<NotesInFiles, Integer> newState() {
    return new Sessions<>(new NotesInFiles(), RESULTS);
  }

  private void start(NodeId id) {
    LiveNode node = LiveNode.open(settings(id));
    nodes.put(id, node);
    groups.put(id, node.host(1, newState()));
    node.start();
  }

  private Group<Sessions<NotesInFiles, Integer>, SessionResult<Integer>> group(NodeId id) {
    return Optional.ofNullable(groups.get(id)).orElseThrow();
  }

  private List<String> read(NodeId id, Consistency consistency) {
    return group(id).query(consistency, state -> state.state().texts()).join().orElseThrow();
  }
}
