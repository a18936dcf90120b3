package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.SELF;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static io.quorate.runtime.TestNode.entry;
import static io.quorate.runtime.TestNode.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.InstallSnapshot;
import io.quorate.runtime.codec.PeerMessage.SnapshotBlock;
import io.quorate.runtime.codec.PeerMessage.SnapshotRequest;
import io.quorate.runtime.codec.PeerMessage.SnapshotUnavailable;
import io.quorate.runtime.codec.PeerMessage.StatePart;
import io.quorate.runtime.codec.PeerMessage.StatePartRequest;
import io.quorate.runtime.codec.PeerMessage.Version;
import io.quorate.runtime.snapshot.StateParts;
import io.quorate.testsupport.SlowTest;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.Operation;
import io.quorate.wal.snapshot.FileReference;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/// Replicas whose state is partly in files.
@Isolated // it reads the log
class StateFilesTest {
  static {
    // While another test class starts SLF4J, that returns substitutes for its loggers.
    synchronized (LoggerFactory.class) {
      LoggerFactory.getILoggerFactory();
    }
  }

  private static final int SEEDS = 50;

  private static final NodeOptions EVERY_TEN =
      NodeOptions.DEFAULT.withSnapshots(
          new SnapshotOptions(1 << 20, 10, 1 << 20, 3, 4, Long.MAX_VALUE));

  /// Then the source takes snapshots again.
  private static final Duration AFTER_A_FETCH =
      EVERY_TEN.engineOptions().electionTimeout().multipliedBy(6);

  private static final Version PRESENT = new Version(Version.CURRENT, false);
  private static final Version EARLIER = new Version(Version.STATE_FILES - 1, false);

  /// The state machines of the node under test, the present one last.
  private final List<NotesInFiles> states = new ArrayList<>();

  private TestNode node(int voters) {
    return TestNode.of(
        voters,
        EVERY_TEN,
        () -> {
          states.add(new NotesInFiles());
          return states.getLast();
        });
  }

  private static List<String> submit(TestNode node, int from, int to) {
    List<String> texts = IntStream.rangeClosed(from, to).mapToObj(i -> "note " + i).toList();
    for (String text : texts) {
      var _ = node.submit(text);
      if (node.status().configuration().voters().size() > 1) {
        node.acknowledge(TWO).acknowledge(THREE);
      }
    }
    return texts;
  }

  private static List<String> texts(TestNode node) {
    var outcome = node.query(Consistency.SERIALIZABLE).join();
    return ((Outcome.Done<List<String>>) outcome).result();
  }

  private static List<String> filesOnDisk(TestNode node) {
    return node.files().list().stream().filter(name -> name.endsWith(".state")).toList();
  }

  /// The snapshots on the disk, from the oldest to the newest.
  private static List<Snapshot> snapshots(TestNode node) throws IOException {
    return SnapshotStore.open(node.files().copy()).list();
  }

  private static void flipLastByte(TestNode node, String file) {
    byte[] content = node.files().content(file);
    content[content.length - 1] ^= 1;
    node.files().put(file, content);
  }

  // ---- on one node

  @Test
  void a_restart_finds_the_state_in_its_files() throws IOException {
    TestNode node = node(1).asLeader();
    List<String> all = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      all.addAll(submit(node, 33 * i + 1, 33 * i + 33));
      assertThat(snapshots(node).getLast().files()).isNotEmpty();
      node.crash().asLeader();
      assertThat(texts(node)).isEqualTo(all);
    }
  }

  /// Background work ends in any order.
  @SlowTest
  @Test
  void files_are_deleted_when_neither_the_state_nor_a_snapshot_needs_them() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      TestNode node = node(1).interleaved(seed).crash().asLeader();
      for (int i = 0; i < 10; i++) {
        for (int each = 0; each < 13; each++) {
          var _ = node.submitLater(Bytes.utf8("note"));
        }
        node.run();
        SortedSet<String> needed = new TreeSet<>(states.getLast().fileNames());
        for (Snapshot snapshot : snapshots(node)) {
          snapshot.files().forEach(file -> needed.add(file.name()));
        }
        assertThat(filesOnDisk(node)).as("seed %d", seed).containsExactlyElementsOf(needed);
      }
      assertThat(texts(node.crash().asLeader())).hasSize(130);
    }
  }

  /// The state replaces its files without any further command.
  @Test
  void an_idle_group_frees_the_files_that_its_state_has_replaced() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      TestNode node = node(1).interleaved(seed).crash().asLeader();
      for (int each = 0; each < 60; each++) {
        var _ = node.submitLater(Bytes.utf8("x".repeat(1000)));
        node.run();
      }
      states.getLast().replaceFiles();
      node.run();
      assertThat(filesOnDisk(node))
          .as("seed %d", seed)
          .containsExactlyElementsOf(new TreeSet<>(states.getLast().fileNames()));
    }
  }

  @Test
  void a_full_disk_keeps_only_what_the_state_needs() {
    TestNode node = node(1).asLeader();
    for (int i = 1; filesOnDisk(node).size() <= states.getLast().fileNames().size(); i++) {
      submit(node, i, i);
    }
    node.full(true).run();
    assertThat(filesOnDisk(node))
        .containsExactlyElementsOf(new TreeSet<>(states.getLast().fileNames()));
  }

  @Test
  void dropping_a_group_deletes_its_files() {
    for (int seed = 0; seed < SEEDS; seed++) {
      TestNode node = node(1).interleaved(seed).crash().asLeader();
      submit(node, 1, 30);
      for (int each = 0; each < 20; each++) {
        var _ = node.submitLater(Bytes.utf8("note"));
      }
      node.node().drop(GROUP);
      node.run();
      assertThat(node.files().list()).as("seed %d", seed).isEmpty();
    }
  }

  @Test
  void dropping_a_group_that_is_not_hosted_deletes_its_files() {
    TestNode node = node(1).asLeader();
    long other = GROUP + 1;
    NotesInFiles notes = new NotesInFiles();
    var group = node.node().host(other, Configuration.of(List.of(SELF)), notes);
    node.run();
    for (int i = 0; i < 30; i++) {
      var _ = group.submit(Bytes.utf8("note"));
      node.run();
    }
    assertThat(filesOnDisk(node)).isNotEmpty();
    node.crash();
    node.node().drop(other);
    node.run();
    assertThat(node.files().list()).isEmpty();
  }

  /// A command that takes long uses the state machine on another thread.
  @Test
  void results_of_background_work_wait_for_a_long_command() {
    for (int seed = 0; seed < SEEDS; seed++) {
      TestNode node = node(1).interleaved(seed).crash().asLeader();
      for (int i = 0; i < 40; i++) {
        var _ = node.submitLater(Bytes.utf8((i % 3 == 0 ? Notes.LONG : "note") + i));
      }
      node.run();
      assertThat(texts(node)).hasSize(40).startsWith("long0", "note1").endsWith("long39");
    }
  }

  /// Another snapshot of the same entry takes the place of the last one when the state has replaced
  /// its files. If nobody knows which of the two the next start finds, both need theirs.
  @Test
  void a_restart_finds_the_files_of_its_snapshot_whenever_there_was_no_room() {
    for (int step = 0; step < 60; step++) {
      TestNode node = node(1).asLeader();
      for (int i = 0; i < 25; i++) {
        var _ = node.submitLater(Bytes.utf8("note".repeat(250)));
        node.run();
      }
      int[] left = {step};
      node.files()
          .plan(operation ->
              operation.kind() != Operation.Kind.READ && left[0]-- == 0
                  ? FaultPlan.Fault.NO_SPACE
                  : FaultPlan.Fault.NONE);
      try {
        for (int i = 0; i < 4; i++) {
          states.getLast().replaceFiles();
          node.run();
        }
      } catch (AssertionError _) {
        // The node stops.
      }
      node.files().plan(FaultPlan.NONE);
      assertThat(texts(node.crash().asLeader()))
          .as("step %d", step)
          .hasSize(25)
          .doesNotContain("cannot be read");
    }
  }

  // ---- from one node to another

  /// Node 1 fetches a snapshot from a node that plays node 2.
  private static void fetch(TestNode node, TestNode source) {
    List<SnapshotRequest> requests = node.sentTo(TWO, SnapshotRequest.class);
    while (!requests.isEmpty()) {
      node.receive(TWO, nextBlock(node, source));
      requests = node.sentTo(TWO, SnapshotRequest.class);
    }
  }

  /// The last block arrives, and the node does not go on yet.
  private static void receive(TestNode node, TestNode source, Snapshot snapshot) {
    node.receive(TWO, new InstallSnapshot(400, TWO, snapshot.index()));
    SnapshotBlock block = nextBlock(node, source);
    while (block.offset() + block.content().length() < snapshot.totalBytes()) {
      node.receive(TWO, block);
      block = nextBlock(node, source);
    }
    node.receiveInOneRun(TWO, block);
  }

  private static SnapshotBlock nextBlock(TestNode node, TestNode source) {
    source.receive(SELF, node.sentTo(TWO, SnapshotRequest.class).getLast());
    return source.sentTo(SELF, SnapshotBlock.class).getFirst();
  }

  @Test
  void a_member_that_is_too_far_behind_fetches_the_files_as_well() throws IOException {
    TestNode source = node(3).asLeader().receive(TWO, PRESENT).receive(SELF, PRESENT);
    List<String> all = submit(source, 1, 40);
    Snapshot original = snapshots(source).getLast();
    assertThat(original.files()).hasSizeGreaterThan(1);
    TestNode node = node(3).asFollowerOf(TWO, 4);
    node.replicate(TWO, 4); // nothing yet
    node.receive(TWO, new InstallSnapshot(4, TWO, original.index()));
    fetch(node, source);
    assertThat(node.group().status().appliedIndex()).isEqualTo(original.index());
    assertThat(all).startsWith(texts(node).toArray(String[]::new));
    assertThat(texts(node)).hasSizeGreaterThan(20);
    assertThat(filesOnDisk(node)).hasSameSizeAs(original.files());
    List<String> fetched = texts(node);
    assertThat(texts(node.crash())).isEqualTo(fetched);
    assertThat(SnapshotStore.open(node.files().copy()).restoreCopy(snapshots(node).getLast()))
        .as("it has a copy, as the node's own snapshots have")
        .isTrue();
  }

  @Test
  void the_files_of_an_interrupted_fetch_are_deleted_with_their_group() throws IOException {
    TestNode source = node(3).asLeader().receive(TWO, PRESENT).receive(SELF, PRESENT);
    submit(source, 1, 40);
    long index = snapshots(source).getLast().index();
    TestNode node = node(3).asFollowerOf(TWO, 4).receive(TWO, new InstallSnapshot(4, TWO, index));
    while (filesOnDisk(node).size() < 2) {
      node.receive(TWO, nextBlock(node, source));
    }
    node.receive(TWO, new SnapshotUnavailable(GROUP, index));
    assertThat(filesOnDisk(node)).hasSize(1);
    node.node().drop(GROUP);
    node.run();
    assertThat(filesOnDisk(node)).isEmpty();
  }

  /// The second time it receives only what is new.
  @Test
  void a_member_can_fetch_again_and_again() {
    for (int seed = 0; seed < 20; seed++) {
      TestNode source = node(3).asLeader().receive(SELF, PRESENT);
      TestNode node = node(3).interleaved(seed).crash().asFollowerOf(TWO, 400);
      NotesInFiles state = states.getLast();
      for (int i = 0; i < 9; i++) {
        source.pass(AFTER_A_FETCH).asLeader();
        submit(source, 1, 11);
        node.receive(TWO, new InstallSnapshot(400, TWO, source.group().status().snapshotIndex()));
        fetch(node, source);
        assertThat(node.group().status().appliedIndex())
            .isEqualTo(source.group().status().snapshotIndex());
        assertThat(filesOnDisk(node)).containsAll(state.fileNames());
        assertThat(filesOnDisk(node)).hasSizeLessThan(3 * NotesInFiles.FILES_MAX);
        assertThat(texts(node)).hasSizeGreaterThan(10 * i).doesNotContain("cannot be read");
      }
      assertThat(texts(node.crash())).hasSizeGreaterThan(80).doesNotContain("cannot be read");
    }
  }

  /// It would use them for each further snapshot, too.
  @Test
  void a_member_fetches_files_again_that_are_damaged_on_its_disk() throws IOException {
    TestNode source = node(3).asLeader().receive(SELF, PRESENT);
    TestNode node = node(3).asFollowerOf(TWO, 400);
    states.getLast().needsAllToLoad = true;
    Optional<FileReference> shared = Optional.empty();
    while (shared.isEmpty()) {
      submit(source, 1, 11);
      install(node, source);
      source.pass(AFTER_A_FETCH).asLeader();
      submit(source, 1, 11);
      List<Long> next =
          snapshots(source).getLast().files().stream().map(FileReference::digest).toList();
      shared =
          snapshots(node).getLast().files().stream()
              .filter(file -> next.contains(file.digest()))
              .findAny();
    }
    flipLastByte(node, shared.get().name());
    install(node, source);
    long next = source.group().status().snapshotIndex();
    assertThat(node.group().status().appliedIndex()).isLessThan(next);
    node.pass(AFTER_A_FETCH);
    install(node, source);
    assertThat(node.group().status().appliedIndex()).isEqualTo(next);
    assertThat(texts(node)).doesNotContain("cannot be read");
  }

  private static void install(TestNode node, TestNode source) {
    node.receive(TWO, new InstallSnapshot(400, TWO, source.group().status().snapshotIndex()));
    fetch(node, source);
  }

  @Test
  void a_group_with_a_member_of_an_earlier_release_takes_complete_snapshots() throws IOException {
    TestNode node = node(3).asLeader().receive(THREE, EARLIER);
    submit(node, 1, 30);
    assertComplete(snapshots(node).getLast(), node);
    node.receive(THREE, PRESENT);
    submit(node, 31, 50);
    assertThat(snapshots(node).getLast().files()).isNotEmpty();
  }

  private static void assertComplete(Snapshot snapshot, TestNode node) throws IOException {
    assertThat(snapshot.files()).isEmpty();
    Notes ofEarlierRelease = new Notes();
    ofEarlierRelease.load(SnapshotStore.open(node.files().copy()).content(snapshot)).run();
    assertThat(ofEarlierRelease.texts()).hasSizeGreaterThan(20).startsWith("note 1", "note 2");
  }

  /// As a node that rebuilds its disk.
  @Test
  void a_node_of_an_earlier_release_that_asks_gets_a_complete_snapshot() throws IOException {
    TestNode node = node(1).asLeader();
    submit(node, 1, 30);
    node.receive(TWO, EARLIER);
    SnapshotRequest request = new SnapshotRequest(GROUP, 5, 0, 0);
    node.receive(TWO, request);
    assertThat(node.sentTo(TWO, SnapshotUnavailable.class)).hasSize(1);
    node.receive(TWO, request);
    assertThat(node.sentTo(TWO, SnapshotBlock.class)).hasSize(1);
    assertComplete(snapshots(node).getLast(), node);
    assertThat(texts(node)).hasSize(30);
  }

  @Test
  void a_member_that_knows_the_former_format_gets_a_snapshot_that_was_taken_for_it() {
    TestNode node = node(1).asLeader();
    submit(node, 1, 30);
    node.receive(TWO, new Version(Version.PAGED_KEYS - 1, false));
    SnapshotRequest request = new SnapshotRequest(GROUP, 5, 0, 0);
    node.receive(TWO, request);
    assertThat(node.sentTo(TWO, SnapshotUnavailable.class)).hasSize(1);
    node.receive(TWO, request);
    assertThat(node.sentTo(TWO, SnapshotBlock.class)).hasSize(1);
  }

  @Test
  void snapshots_that_the_state_requests_do_not_displace_one_that_is_being_fetched()
      throws IOException {
    TestNode node = node(1).asLeader();
    submit(node, 1, 30);
    node.receive(TWO, PRESENT);
    Snapshot fetched = snapshots(node).getLast();
    node.receive(TWO, new SnapshotRequest(GROUP, 5, 0, 0));
    long base = node.status().baseIndex();
    for (int i = 31; i < 35; i++) {
      states.getLast().record();
      submit(node, i, i);
    }
    assertThat(snapshots(node)).hasSize(2).startsWith(fetched);
    assertThat(snapshots(node).getLast().index()).isGreaterThan(fetched.index() + 2);
    assertThat(node.status().baseIndex()).isEqualTo(base);
  }

  /// It may just have connected. A node of the earliest release never says what it is.
  @Test
  void a_node_of_unknown_release_gets_a_complete_snapshot_after_a_while() throws IOException {
    TestNode node = node(1).asLeader();
    submit(node, 1, 30);
    SnapshotRequest request = new SnapshotRequest(GROUP, 5, 0, 0);
    for (int i = 0; i < 3; i++) {
      node.receive(TWO, request);
      assertThat(node.sentTo(TWO, SnapshotUnavailable.class)).hasSize(1);
    }
    assertThat(snapshots(node).getLast().files()).isNotEmpty();
    node.pass(EVERY_TEN.engineOptions().electionTimeout().plusMillis(1));
    node.receive(TWO, request).receive(TWO, request);
    assertThat(node.sentTo(TWO, SnapshotBlock.class)).hasSize(1);
    assertComplete(snapshots(node).getLast(), node);
  }

  // ---- damage

  /// The node goes on meanwhile, and keeps its files.
  @Test
  void what_is_damaged_is_fetched_from_another_member() {
    TestNode node = node(3).asLeader().receive(TWO, PRESENT).receive(THREE, PRESENT);
    List<String> all = submit(node, 1, 30);
    List<String> files = filesOnDisk(node);
    flipLastByte(node, states.getLast().fileNames().getFirst());
    int damaged = texts(node).indexOf("cannot be read");
    assertThat(damaged).isNotNegative();
    answer(node, TWO, Bytes.EMPTY);
    answer(node, THREE, Bytes.utf8(all.get(damaged)));
    assertThat(texts(node)).isEqualTo(all);
    assertThat(filesOnDisk(node)).isEqualTo(files);
  }

  /// From a member that has applied as much.
  private static void answer(TestNode node, NodeId from, Bytes part) {
    answer(node, from, part, node.group().status().appliedIndex());
  }

  /// Answers the next request to this member.
  private static void answer(TestNode node, NodeId from, Bytes part, long appliedIndex) {
    StatePartRequest request = nextRequest(node, from);
    node.receive(from, new StatePart(GROUP, request.number(), appliedIndex, part));
  }

  /// The other members answer twice that they lack the part.
  private static void nobodyHasIt(TestNode node) {
    for (int i = 0; i < 2; i++) {
      answer(node, TWO, Bytes.EMPTY);
      answer(node, THREE, Bytes.EMPTY);
    }
  }

  private static void answer(TestNode node, NodeId from, StatePartRequest request, Bytes part) {
    long applied = node.group().status().appliedIndex();
    node.receive(from, new StatePart(GROUP, request.number(), applied, part));
  }

  @CanIgnoreReturnValue
  private static StatePartRequest nextRequest(TestNode node, NodeId to) {
    while (node.sentTo(to, StatePartRequest.class).isEmpty()) {
      node.pass(Duration.ofSeconds(6));
    }
    return node.sentTo(to, StatePartRequest.class).getLast();
  }

  private TestNode nodeWithDamagedNote() {
    TestNode node = node(3).asLeader().receive(TWO, PRESENT).receive(THREE, PRESENT);
    needDamagedNote(node);
    return node;
  }

  private void needDamagedNote(TestNode node) {
    submit(node, 1, 30);
    flipLastByte(node, states.getLast().fileNames().getFirst());
    int damaged = texts(node).indexOf("cannot be read");
    var _ = node.submitLater(Bytes.utf8(NotesInFiles.COPY + damaged));
    node.run();
    submit(node, 32, 33);
    assertThat(texts(node)).as("without the last ones").hasSize(30);
  }

  /// What has come after it waits, too.
  @Test
  void a_command_waits_for_the_damaged_part_that_it_needs() {
    TestNode node = nodeWithDamagedNote();
    answer(node, TWO, Bytes.utf8("the damaged note"));
    assertThat(texts(node)).endsWith("the damaged note", "note 32", "note 33");
  }

  /// Otherwise a command could wait until all members are upgraded, and the upgrade for the
  /// command.
  @Test
  void members_that_cannot_send_parts_are_asked_for_the_whole_state() {
    TestNode node = nodeWithDamagedNote();
    Version before = new Version(Version.STATE_PARTS - 1, false);
    node.receive(TWO, before).receive(THREE, before);
    for (int i = 0; node.sentTo(THREE, SnapshotRequest.class).isEmpty(); i++) {
      assertThat(i).isLessThan(10);
      node.pass(Duration.ofSeconds(6));
    }
  }

  @Test
  void a_part_is_lost_if_no_member_has_it() {
    TestNode node = nodeWithDamagedNote();
    nobodyHasIt(node);
    assertThat(texts(node)).endsWith(NotesInFiles.LOST, "note 32", "note 33");
    assertThat(states.getLast().lostSince).isEqualTo(node.group().status().appliedIndex() - 3);
  }

  /// Their disks may be full, and commands wait for that.
  @Test
  void a_member_knows_who_has_not_given_up_a_part() {
    TestNode node = nodeWithDamagedNote();
    answer(node, TWO, Bytes.EMPTY, 0);
    answer(node, THREE, Bytes.EMPTY);
    assertThat(states.getLast().undecided).containsExactly(TWO);
    states.getLast().areMissingForGood = false;
    answer(node, TWO, Bytes.EMPTY);
    answer(node, THREE, Bytes.EMPTY);
    assertThat(states.getLast().undecided).containsExactly(SELF);
  }

  @Test
  void the_log_says_for_whom_commands_wait() {
    Logger logger = (Logger) LoggerFactory.getLogger(StateParts.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    logger.setAdditive(false);
    logger.setLevel(Level.WARN);
    TestNode node = nodeWithDamagedNote();
    for (int round = 0; lines.list.isEmpty(); round++) {
      assertThat(round).isLessThan(50);
      answer(node, TWO, Bytes.EMPTY, 0);
      answer(node, THREE, Bytes.EMPTY);
      node.pass(Duration.ofSeconds(1));
    }
    logger.detachAppender(lines);
    logger.setAdditive(true);
    logger.setLevel(null);
    assertThat(lines.list)
        .singleElement()
        .extracting(ILoggingEvent::getFormattedMessage)
        .asString()
        .contains("Without an answer: none.")
        .endsWith("maybe because the disk is full: " + TWO);
  }

  /// A restart repeats the commands after the last snapshot. It would get the part again, and then
  /// execute other commands differently from the other members.
  @Test
  void a_lost_part_does_not_come_back_from_the_log() {
    TestNode node =
        TestNode.of(
                3,
                NodeOptions.DEFAULT,
                () -> {
                  states.add(new NotesInFiles());
                  return states.getLast();
                })
            .asLeader()
            .receive(TWO, PRESENT)
            .receive(THREE, PRESENT);
    submit(node, 1, 30);
    flipLastByte(node, states.getLast().fileNames().getFirst());
    int damaged = texts(node).indexOf("cannot be read");
    while (!texts(node).get(damaged).equals(NotesInFiles.LOST)) {
      answer(node, TWO, Bytes.EMPTY);
      answer(node, THREE, Bytes.EMPTY);
    }
    assertThat(texts(node.crash()).get(damaged)).isEqualTo("cannot be read");
  }

  /// It would get the part with the log, and execute later commands differently from the others.
  @Test
  void a_new_member_does_not_get_a_lost_part_from_the_log() {
    TestNode node =
        TestNode.of(
                3,
                NodeOptions.DEFAULT.withSnapshots(SnapshotOptions.DEFAULT.withEveryCommands(30)),
                () -> {
                  states.add(new NotesInFiles());
                  return states.getLast();
                })
            .asLeader()
            .receive(TWO, PRESENT)
            .receive(THREE, PRESENT);
    submit(node, 1, 30);
    assertThat(node.status().baseIndex())
        .as("the log is kept for members that are behind")
        .isZero();
    flipLastByte(node, states.getLast().fileNames().getFirst());
    int damaged = texts(node).indexOf("cannot be read");
    while (!texts(node).get(damaged).equals(NotesInFiles.LOST)) {
      answer(node, TWO, Bytes.EMPTY);
      answer(node, THREE, Bytes.EMPTY);
    }
    assertThat(node.status().baseIndex()).as("an empty log needs a snapshot").isPositive();
    assertThat(node.crash().status().baseIndex()).as("also after a restart").isPositive();
  }

  /// Member 2 has sent the part and lost it since. Its answer is overtaken by its own question.
  @Test
  void a_member_that_lacks_a_part_for_good_does_not_take_it_from_an_earlier_answer() {
    TestNode node = nodeWithDamagedNote();
    StatePartRequest request = nextRequest(node, TWO);
    appliedWithout(node, request.question());
    assertThat(appliedWithout(node, request.question())).isPositive();
    answer(node, TWO, request, Bytes.utf8("the damaged note"));
    assertThat(texts(node)).doesNotContain("the damaged note");
    nobodyHasIt(node);
    assertThat(texts(node)).endsWith(NotesInFiles.LOST, "note 32", "note 33");
  }

  /// Otherwise two members that lack it could make each other ignore all answers of a slow third.
  @Test
  void a_member_that_has_ignored_a_part_takes_it_from_the_next_answer() {
    TestNode node = nodeWithDamagedNote();
    StatePartRequest request = nextRequest(node, TWO);
    appliedWithout(node, request.question());
    assertThat(appliedWithout(node, request.question())).isPositive();
    answer(node, TWO, request, Bytes.utf8("the damaged note"));
    StatePartRequest next = node.sentTo(TWO, StatePartRequest.class).getLast();
    assertThat(appliedWithout(node, request.question())).isZero();
    answer(node, TWO, next, Bytes.utf8("the damaged note"));
    assertThat(texts(node)).endsWith("the damaged note", "note 32", "note 33");
  }

  @Test
  void a_member_does_not_lack_a_part_for_good_that_arrives_while_it_answers() {
    TestNode node = nodeWithDamagedNote();
    StatePartRequest request = nextRequest(node, TWO);
    appliedWithout(node, request.question());
    node.receiveInOneRun(THREE, new StatePartRequest(GROUP, 1, request.question()));
    node.runWithoutWorks();
    node.receiveInOneRun(
        TWO, new StatePart(GROUP, request.number(), 1, Bytes.utf8("the damaged note")));
    node.runWithoutWorks();
    node.run();
    assertThat(node.sentTo(THREE, StatePart.class).getLast().appliedIndex()).isZero();
  }

  /// The disk may also read the part again after a restart.
  @Test
  void a_part_is_lost_when_a_snapshot_says_so() {
    TestNode node = nodeWithDamagedNote();
    states.getLast().areMissingForGood = false;
    answer(node, TWO, Bytes.EMPTY);
    answer(node, THREE, Bytes.EMPTY);
    assertThat(texts(node)).doesNotContain(NotesInFiles.LOST);
    states.getLast().record();
    node.run();
    nobodyHasIt(node);
    assertThat(texts(node)).endsWith(NotesInFiles.LOST, "note 32", "note 33");
  }

  @Test
  void a_member_does_not_lack_what_it_may_read_again() {
    TestNode node = node(3).asLeader().receive(TWO, PRESENT).receive(THREE, PRESENT);
    submit(node, 1, 30);
    flipLastByte(node, states.getLast().fileNames().getFirst());
    states.getLast().areMissingForGood = false;
    Bytes question = Bytes.utf8("" + texts(node).indexOf("cannot be read"));
    for (int i = 0; i < 3; i++) {
      assertThat(appliedWithout(node, question)).isZero();
    }
    states.getLast().record();
    node.run();
    appliedWithout(node, question);
    assertThat(appliedWithout(node, question)).isPositive();
  }

  /// The part may be in what has arrived, and the source can lose it before the rest is here.
  @Test
  void a_member_that_receives_a_snapshot_does_not_lack_a_part_for_good() {
    TestNode source = node(3).asLeader().receive(SELF, PRESENT);
    submit(source, 1, 11);
    TestNode node = node(3).asFollowerOf(TWO, 400).receive(TWO, PRESENT).receive(THREE, PRESENT);
    NotesInFiles state = states.getLast();
    install(node, source);
    flipLastByte(node, state.fileNames().getFirst());
    Bytes question = Bytes.utf8("" + texts(node).indexOf("cannot be read"));
    appliedWithout(node, question);
    assertThat(appliedWithout(node, question)).isPositive();

    source.pass(AFTER_A_FETCH).asLeader();
    submit(source, 12, 40);
    node.receive(TWO, new InstallSnapshot(400, TWO, source.group().status().snapshotIndex()));
    node.receive(TWO, nextBlock(node, source));
    assertThat(appliedWithout(node, question)).isZero();
    node.pass(Duration.ofSeconds(30));
    assertThat(appliedWithout(node, question)).as("nothing more arrives").isPositive();
  }

  /// It gets everything from the others, so it cannot have the part.
  @Test
  void a_part_is_lost_although_a_new_member_was_never_started() {
    TestNode node = node(3).asLeader().receive(TWO, PRESENT).receive(THREE, PRESENT);
    var _ =
        node.change(
            Configuration.of(List.of(SELF, TWO, THREE)).withLearners(List.of(new NodeId(4))));
    node.acknowledge(TWO).acknowledge(THREE);
    assertThat(node.status().configuration().members()).hasSize(4);
    needDamagedNote(node);
    nobodyHasIt(node);
    assertThat(texts(node)).endsWith(NotesInFiles.LOST, "note 32", "note 33");
  }

  /// For the same reason, a member does not say at once that it lacks a part, too.
  @Test
  void a_member_lacks_a_part_for_good_when_a_snapshot_covers_it() {
    TestNode node = node(3).asLeader().receive(TWO, PRESENT).receive(THREE, PRESENT);
    submit(node, 1, 35);
    flipLastByte(node, states.getLast().fileNames().getFirst());
    assertThat(texts(node)).contains("cannot be read");
    long applied = node.group().status().appliedIndex();
    assertThat(node.group().status().snapshotIndex()).isLessThan(applied);
    Bytes question = node.sentTo(TWO, StatePartRequest.class).getFirst().question();
    assertThat(appliedWithout(node, question)).isZero();
    assertThat(appliedWithout(node, question)).isEqualTo(applied);
    assertThat(node.group().status().snapshotIndex()).isEqualTo(applied);
  }

  /// A member with several damaged parts asks for one after the other.
  @Test
  void a_member_remembers_all_parts_that_it_lacks() {
    TestNode node = node(3).asLeader().receive(TWO, PRESENT).receive(THREE, PRESENT);
    submit(node, 1, 35);
    flipLastByte(node, states.getLast().fileNames().getFirst());
    flipLastByte(node, states.getLast().fileNames().get(1));
    List<String> texts = texts(node);
    Bytes first = Bytes.utf8("" + texts.indexOf("cannot be read"));
    Bytes second = Bytes.utf8("" + texts.lastIndexOf("cannot be read"));
    assertThat(first).isNotEqualTo(second);
    for (int i = 0; i < 2; i++) {
      assertThat(appliedWithout(node, i == 0 ? first : second)).isZero();
      submit(node, 100, 100);
    }
    for (int i = 0; i < 4; i++) {
      assertThat(appliedWithout(node, i % 2 == 0 ? first : second)).isPositive();
      submit(node, 100, 100);
    }
  }

  /// It makes the part with a later command. If that is damaged then, a restart could make it
  /// again.
  @Test
  void a_member_does_not_lack_what_it_has_yet_to_make() {
    TestNode node = node(3).asLeader().receive(TWO, PRESENT).receive(THREE, PRESENT);
    submit(node, 1, 31);
    Bytes question = Bytes.utf8("31");
    assertThat(appliedWithout(node, question)).isZero();
    long covered = node.group().status().snapshotIndex();
    submit(node, 32, 32);
    flipLastByte(node, states.getLast().fileNames().getLast());
    assertThat(texts(node).getLast()).isEqualTo("cannot be read");
    assertThat(node.group().status().snapshotIndex()).isEqualTo(covered);
    assertThat(appliedWithout(node, question)).isZero();
  }

  private static long appliedWithout(TestNode node, Bytes question) {
    node.receive(THREE, new StatePartRequest(GROUP, 1, question));
    StatePart answer = node.sentTo(THREE, StatePart.class).getLast();
    assertThat(answer.content()).isEqualTo(Bytes.EMPTY);
    return answer.appliedIndex();
  }

  @Test
  void a_part_is_lost_although_a_member_rebuilds_its_disk() {
    TestNode node = nodeWithDamagedNote();
    for (int i = 0; i < 2; i++) {
      answer(node, TWO, Bytes.EMPTY);
      answer(node, THREE, Bytes.EMPTY, StatePart.NO_STATE);
    }
    assertThat(texts(node)).endsWith(NotesInFiles.LOST, "note 32", "note 33");
  }

  /// Member 3 had the part, and sent it to member 2 before it lost its disk.
  @Test
  void a_part_is_not_lost_if_a_member_has_got_it_after_its_answer() {
    TestNode node = nodeWithDamagedNote();
    StatePartRequest former = nextRequest(node, TWO);
    answer(node, TWO, former, Bytes.EMPTY);
    answer(node, THREE, Bytes.EMPTY, StatePart.NO_STATE);
    StatePartRequest present = nextRequest(node, TWO);
    answer(node, TWO, former, Bytes.EMPTY); // a copy
    assertThat(node.sentTo(THREE, StatePartRequest.class)).isEmpty();
    answer(node, TWO, present, Bytes.utf8("the damaged note"));
    assertThat(texts(node)).endsWith("the damaged note", "note 32", "note 33");
  }

  /// Its restart for the upgrade repeats commands, and may make the part again.
  @Test
  void a_part_is_not_lost_before_all_members_are_upgraded() {
    TestNode node = nodeWithDamagedNote();
    node.receive(THREE, new Version(Version.NO_STATE - 1, false));
    answer(node, TWO, Bytes.EMPTY);
    answer(node, THREE, Bytes.EMPTY);
    assertThat(texts(node)).doesNotContain(NotesInFiles.LOST);
    node.receive(THREE, PRESENT);
    nobodyHasIt(node);
    assertThat(texts(node)).endsWith(NotesInFiles.LOST, "note 32", "note 33");
  }

  /// The first member that has done so has executed the command, and is ahead of the others.
  @Test
  void a_part_is_lost_if_another_member_does_without_it_since_the_same_entry() {
    TestNode node = nodeWithDamagedNote();
    long applied = node.group().status().appliedIndex();
    answer(node, TWO, Bytes.utf8(NotesInFiles.LOST_SINCE + applied), applied + 50);
    answer(node, THREE, Bytes.EMPTY);
    assertThat(texts(node)).endsWith(NotesInFiles.LOST, "note 32", "note 33");
    assertThat(states.getLast().lostSince).isEqualTo(applied);
  }

  /// It may have executed the command with the part.
  @Test
  void a_part_is_not_lost_if_another_member_does_without_it_since_a_later_entry() {
    TestNode node = nodeWithDamagedNote();
    long applied = node.group().status().appliedIndex();
    answer(node, TWO, Bytes.utf8(NotesInFiles.LOST_SINCE + (applied + 1)), applied + 50);
    answer(node, THREE, Bytes.EMPTY);
    assertThat(node.sentTo(TWO, SnapshotRequest.class)).isNotEmpty();
    assertThat(texts(node)).doesNotContain(NotesInFiles.LOST);
  }

  @Test
  void an_answer_for_a_former_state_is_ignored() {
    TestNode source = node(3).asLeader().receive(SELF, PRESENT);
    TestNode node = node(3).asFollowerOf(TWO, 400).receive(TWO, PRESENT).receive(THREE, PRESENT);
    NotesInFiles state = states.getLast();
    submit(source, 1, 11);
    install(node, source);
    flipLastByte(node, state.fileNames().getFirst());
    assertThat(texts(node)).contains("cannot be read");
    StatePartRequest former = node.sentTo(TWO, StatePartRequest.class).getFirst();
    source.pass(AFTER_A_FETCH).asLeader();
    submit(source, 12, 22);
    install(node, source);
    flipLastByte(node, state.fileNames().getFirst());
    assertThat(texts(node)).contains("cannot be read");
    long applied = node.group().status().appliedIndex();
    node.receive(TWO, new StatePart(GROUP, former.number(), applied, Bytes.utf8("former")));
    assertThat(texts(node)).contains("cannot be read").doesNotContain("former");
  }

  /// The network may always be slower than the node asks.
  @Test
  void a_part_counts_although_another_member_was_asked_meanwhile() {
    TestNode node = nodeWithDamagedNote();
    StatePartRequest late = nextRequest(node, TWO);
    nextRequest(node, THREE);
    answer(node, TWO, late, Bytes.utf8("the damaged note"));
    assertThat(texts(node)).endsWith("the damaged note", "note 32", "note 33");
  }

  @Test
  void a_part_is_lost_although_all_answers_are_late() {
    TestNode node = nodeWithDamagedNote();
    for (int i = 0; i < 2; i++) {
      StatePartRequest toTwo = nextRequest(node, TWO);
      StatePartRequest toThree = nextRequest(node, THREE);
      nextRequest(node, TWO);
      answer(node, TWO, toTwo, Bytes.EMPTY);
      assertThat(texts(node)).doesNotContain(NotesInFiles.LOST);
      answer(node, THREE, toThree, Bytes.EMPTY);
    }
    assertThat(texts(node)).endsWith(NotesInFiles.LOST, "note 32", "note 33");
  }

  /// It would always answer the last question, and never the present one.
  @ParameterizedTest
  @ValueSource(ints = {6, 12, 40})
  void several_parts_are_lost_although_a_member_always_answers_late(int seconds) {
    TestNode node = nodeWithTwoDamagedNotes();
    Map<Integer, StatePartRequest> late = new HashMap<>();
    for (int second = 0; states.getLast().texts().contains("cannot be read"); second++) {
      assertThat(second).isLessThan(300);
      node.pass(Duration.ofSeconds(1));
      int answeredAt = second + seconds;
      answerForTwo(node).ifPresent(toThree -> late.put(answeredAt, toThree));
      if (late.containsKey(second)) {
        answer(node, THREE, late.get(second), Bytes.EMPTY);
        answerForTwo(node).ifPresent(toThree -> late.put(answeredAt, toThree));
      }
    }
  }

  /// Member 2 answers at once that it lacks the part. Returns the request to member 3.
  private static Optional<StatePartRequest> answerForTwo(TestNode node) {
    while (!node.sentTo(TWO, StatePartRequest.class).isEmpty()) {
      answer(node, TWO, Bytes.EMPTY);
    }
    return node.sentTo(THREE, StatePartRequest.class).stream().findFirst();
  }

  /// The member that has not answered may have the first part.
  @Test
  void a_late_answer_does_not_say_that_another_part_is_lost() {
    TestNode node = nodeWithTwoDamagedNotes();
    StatePartRequest first = nextRequest(node, TWO);
    pauseLonger(node);
    answer(node, TWO, Bytes.EMPTY);
    StatePartRequest second = nextRequest(node, TWO);
    assertThat(second.question()).isNotEqualTo(first.question());
    passWithoutAnswer(node); // member 2
    passWithoutAnswer(node); // member 3
    node.pass(Duration.ofSeconds(1));
    assertThat(node.sentTo(TWO, StatePartRequest.class)).as("a pause").isEmpty();
    answer(node, TWO, second, Bytes.utf8(NotesInFiles.LOST_SINCE + 1));
    assertThat(nextRequest(node, TWO).question()).isEqualTo(first.question());
    answer(node, TWO, Bytes.EMPTY);
    passWithoutAnswer(node); // member 3
    assertThat(nextRequest(node, TWO).question()).isEqualTo(second.question());
    assertThat(texts(node)).doesNotContain(NotesInFiles.LOST);
  }

  /// The network may always be slower than the node asks.
  @Test
  void a_late_answer_counts_although_another_part_is_asked_for() {
    TestNode node = nodeWithTwoDamagedNotes();
    StatePartRequest first = nextRequest(node, TWO);
    passWithoutAnswer(node); // member 2
    answer(node, THREE, Bytes.EMPTY);
    assertThat(nextRequest(node, TWO).question()).isNotEqualTo(first.question());
    answer(node, TWO, first, Bytes.utf8("the first note"));
    assertThat(states.getLast().lateAnswers).containsExactly(Bytes.utf8("the first note"));
    assertThat(texts(node)).doesNotContain("the first note");
    assertThat(nextRequest(node, THREE)).as("member 2 has not answered this").isNotNull();
  }

  private TestNode nodeWithTwoDamagedNotes() {
    TestNode node = node(3).asLeader().receive(TWO, PRESENT).receive(THREE, PRESENT);
    submit(node, 1, 20);
    flipLastByte(node, states.getLast().fileNames().getFirst());
    flipLastByte(node, states.getLast().fileNames().get(1));
    assertThat(texts(node)).filteredOn("cannot be read"::equals).hasSize(2);
    assertThat(node.group().status().snapshotIndex())
        .as("otherwise nothing is lost yet")
        .isEqualTo(node.group().status().appliedIndex());
    return node;
  }

  /// After many rounds in which nobody has the parts, the next one begins only after a minute.
  private static void pauseLonger(TestNode node) {
    for (int i = 0; i < 20; i++) {
      answer(node, TWO, Bytes.EMPTY, 0);
      answer(node, THREE, Bytes.EMPTY, 0);
    }
  }

  private static void passWithoutAnswer(TestNode node) {
    node.pass(Duration.ofSeconds(6));
  }

  /// That member gets the part with its log, and executes the command with it.
  @Test
  void a_part_is_not_lost_while_a_member_is_behind() {
    TestNode node = nodeWithDamagedNote();
    answer(node, TWO, Bytes.EMPTY);
    answer(node, THREE, Bytes.EMPTY, 1);
    assertThat(texts(node)).doesNotContain(NotesInFiles.LOST);
  }

  /// It may wait for this node's state, which cannot be sent before the part is known to be lost.
  @Test
  void a_part_is_lost_if_a_member_that_is_behind_has_had_it() {
    TestNode node = nodeWithDamagedNote();
    for (int i = 0; i < 2; i++) {
      answer(node, TWO, Bytes.EMPTY);
      answer(node, THREE, Bytes.utf8(NotesInFiles.MISSING), 1);
    }
    assertThat(texts(node)).endsWith(NotesInFiles.LOST, "note 32", "note 33");
  }

  /// Otherwise their states would differ.
  @Test
  void a_replica_continues_with_the_state_of_a_member_that_has_executed_the_command()
      throws IOException {
    TestNode node = nodeWithDamagedNote();
    TestNode source = node(3).asLeader().receive(SELF, PRESENT);
    List<String> others = submit(source, 1, 60);
    long applied = source.group().status().appliedIndex();
    submit(node, 34, 70);
    answer(node, TWO, Bytes.EMPTY, applied);
    answer(node, THREE, Bytes.EMPTY);
    fetch(node, source);
    assertThat(texts(node)).startsWith(others.subList(0, 30).toArray(String[]::new));
    assertThat(texts(node)).doesNotContain(NotesInFiles.LOST).endsWith("note 70");
    assertThat(node.group().status().lagEntries()).isZero();
  }

  /// No later command makes the replica look at the queries again.
  @Test
  void a_query_is_answered_from_the_state_that_another_member_has_sent() throws IOException {
    TestNode node = nodeWithDamagedNote();
    TestNode source = node(3).asLeader().receive(SELF, PRESENT);
    submit(source, 1, 60);
    long sent = source.group().status().snapshotIndex();
    while (node.status().lastIndex() < sent) {
      submit(node, 34, 34);
    }
    answer(node, TWO, Bytes.EMPTY, sent);
    answer(node, THREE, Bytes.EMPTY);
    var outcome =
        node.group()
            .queryWhen(Consistency.SERIALIZABLE, notes -> notes.texts().size() > 40, Notes::texts);
    node.run();
    assertThat(outcome).isNotDone();
    fetch(node, source);
    assertThat(node.group().status().appliedIndex()).isEqualTo(sent);
    assertThat(outcome).isDone();
  }

  /// The log was faster than the fetch. The newest snapshot still needs the damaged file, so a
  /// restart may read the part again.
  @Test
  void a_fetched_snapshot_that_is_too_old_does_not_say_what_is_missing() throws IOException {
    TestNode source = node(3).asLeader().receive(SELF, PRESENT);
    submit(source, 1, 11);
    TestNode node = node(3).asFollowerOf(TWO, 400).receive(TWO, PRESENT).receive(THREE, PRESENT);
    NotesInFiles state = states.getLast();
    Snapshot original = snapshots(source).getLast();
    receive(node, source, original);
    node.receiveInOneRun(TWO, new AppendEntries(400, id(0, 0), notes(30), 30)).endAllButFirstWork();
    assertThat(node.group().status().snapshotIndex()).isEqualTo(30);

    flipLastByte(node, state.fileNames().getFirst());
    Bytes question = Bytes.utf8("" + state.texts().indexOf("cannot be read"));
    state.record();
    node.endFirstWork();
    node.receiveInOneRun(THREE, new StatePartRequest(GROUP, 1, question)).endLastWork();
    assertThat(node.sentTo(THREE, StatePart.class).getLast().appliedIndex()).isZero();
    node.run();
    assertThat(appliedWithout(node, question)).isEqualTo(30);
  }

  /// The log was just as fast. So the replica keeps its own state, which lacks the part, and a
  /// restart begins with the other one.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_fetched_snapshot_does_not_say_what_is_missing_in_the_present_state(boolean isNew)
      throws IOException {
    TestNode source = node(3).asLeader().receive(SELF, PRESENT);
    submit(source, 1, 11);
    Snapshot original = snapshots(source).getLast();
    TestNode node =
        TestNode.of(
                3,
                NodeOptions.DEFAULT.withSnapshots(
                    new SnapshotOptions(1 << 20, 1000, 1 << 20, 3, 4, Long.MAX_VALUE)),
                () -> {
                  states.add(new NotesInFiles());
                  return states.getLast();
                })
            .asFollowerOf(TWO, 400)
            .receive(TWO, PRESENT)
            .receive(THREE, PRESENT);
    NotesInFiles state = states.getLast();
    receive(node, source, original);
    node.receiveInOneRun(
            TWO, new AppendEntries(400, id(0, 0), notes(original.index()), original.index()))
        .endAllButFirstWork();
    flipLastByte(node, state.fileNames().getFirst());
    Bytes question = Bytes.utf8("" + state.texts().indexOf("cannot be read"));
    if (isNew) { // otherwise the state was loaded with that
      state.record();
    }
    node.endFirstWork();
    assertThat(node.group().status().snapshotIndex()).isEqualTo(original.index());
    node.receiveInOneRun(THREE, new StatePartRequest(GROUP, 1, question)).endLastWork();
    assertThat(node.sentTo(THREE, StatePart.class).getLast().appliedIndex()).isZero();
    node.run();
    assertThat(appliedWithout(node, question)).isEqualTo(original.index());
  }

  private static List<Entry> notes(long count) {
    return LongStream.rangeClosed(1, count)
        .mapToObj(i -> entry(400, i, new Content.Command(new RequestId(1, i), Bytes.utf8("x"))))
        .toList();
  }

  @Test
  void files_are_checked_once_a_day() {
    TestNode node = node(1).asLeader();
    submit(node, 1, 30);
    for (int hour = 1; hour <= 100; hour++) {
      node.pass(Duration.ofHours(1));
    }
    assertThat(states.getLast().checked).hasSize(5).containsOnly(Optional.empty());
  }

  @Test
  void a_start_has_only_the_files_checked_that_are_missing_or_too_short() throws IOException {
    TestNode node = node(1).asLeader();
    for (int i = 1;
        snapshots(node).isEmpty() || snapshots(node).getLast().files().size() < 3;
        i++) {
      assertThat(i).isLessThan(1000);
      submit(node, i, i);
    }
    node.crash().asLeader();
    assertThat(states.getLast().checked).isEmpty();

    List<FileReference> files = snapshots(node).getLast().files();
    String missing = files.get(0).name();
    String cut = files.get(1).name();
    node.files().delete(missing);
    node.files().sync();
    node.files()
        .put(cut, Arrays.copyOf(node.files().content(cut), (int) files.get(1).length() - 1));
    node.crash().asLeader();
    assertThat(states.getLast().checked).containsExactly(Optional.of(missing), Optional.of(cut));
  }

  @Test
  void a_damaged_file_is_also_found_when_another_member_fetches_it() throws IOException {
    TestNode node = node(3).asLeader().receive(TWO, PRESENT);
    submit(node, 1, 30);
    Snapshot newest = snapshots(node).getLast();
    FileReference file = newest.files().getFirst();
    flipLastByte(node, file.name());
    node.receive(TWO, new SnapshotRequest(GROUP, 1, newest.index(), newest.bytes()));
    assertThat(node.sentTo(TWO, SnapshotUnavailable.class)).hasSize(1);
    assertThat(states.getLast().checked).containsExactly(Optional.of(file.name()));
  }

  /// The next start fetches the complete state.
  @Test
  void a_node_stops_if_its_state_machine_cannot_repair_a_damaged_file() {
    TestNode node = node(3).asLeader().receive(TWO, PRESENT);
    submit(node, 1, 30);
    states.getLast().repairs = false;
    String file = states.getLast().fileNames().getFirst();
    flipLastByte(node, file);
    assertThatThrownBy(() -> texts(node))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContainingAll("group 7", file, "is damaged at byte", "when it is started again");
  }

  /// No other member has the state.
  @Test
  void a_node_without_others_continues_with_a_damaged_file() throws IOException {
    TestNode node = node(1).asLeader();
    submit(node, 1, 30);
    flipLastByte(node, states.getLast().fileNames().getFirst());
    assertThat(texts(node)).hasSize(30).contains("cannot be read", "note 30");
    submit(node, 31, 31);
    assertThat(texts(node)).hasSize(31);
    assertThat(snapshots(node)).isNotEmpty();
    SnapshotStore.open(node.files().copy()).verify(snapshots(node).getLast());
  }

  /// An interrupted thread closes the file that it reads.
  @Test
  void a_closed_file_stops_the_node_and_keeps_the_state() throws IOException {
    TestNode node = node(3).asLeader();
    submit(node, 1, 30);
    node.files().restart();
    assertThatThrownBy(() -> texts(node)).isInstanceOf(UncheckedIOException.class);
    for (Snapshot snapshot : snapshots(node)) {
      SnapshotStore.open(node.files().copy()).verify(snapshot);
    }
  }
}
