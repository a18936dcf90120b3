package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.SELF;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.InvariantViolation;
import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Accept;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Prepare;
import io.quorate.protocol.multipaxos.MultiPaxosMessage.Promise;
import io.quorate.protocol.multipaxos.Value;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.RaftMessage.AppendAccepted;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.InstallSnapshot;
import io.quorate.runtime.Outcome.Doubt;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.SnapshotBlock;
import io.quorate.runtime.codec.PeerMessage.SnapshotRequest;
import io.quorate.runtime.codec.PeerMessage.SnapshotUnavailable;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SnapshotsTest {
  private static final NodeOptions EVERY_TEN =
      NodeOptions.DEFAULT.withSnapshots(
          new SnapshotOptions(1 << 20, 10, 1 << 20, 3, 4, Long.MAX_VALUE));

  private static TestNode alone() {
    return TestNode.of(1, EVERY_TEN).asLeader();
  }

  private static List<String> submit(TestNode node, int from, int to) {
    List<String> texts = IntStream.rangeClosed(from, to).mapToObj(i -> "note " + i).toList();
    for (String text : texts) {
      var _ = node.submit(text);
    }
    return texts;
  }

  private static List<String> texts(TestNode node) {
    var outcome = node.query(Consistency.SERIALIZABLE).join();
    return ((Outcome.Done<List<String>>) outcome).result();
  }

  private static long snapshotIndex(TestNode node) {
    return node.group().status().snapshotIndex();
  }

  // ---- taking them

  @Test
  void a_snapshot_is_taken_after_a_number_of_commands_and_shortens_the_log() {
    TestNode node = alone();
    submit(node, 1, 9);
    assertThat(snapshotIndex(node)).isZero();
    submit(node, 10, 10);
    long covered = snapshotIndex(node);
    assertThat(covered).isEqualTo(node.status().commitIndex());
    assertThat(node.status().baseIndex()).as("three stay").isEqualTo(covered - 3);
    submit(node, 11, 19);
    assertThat(snapshotIndex(node)).isEqualTo(covered);
  }

  @Test
  void a_snapshot_is_taken_after_a_number_of_bytes() {
    SnapshotOptions options = new SnapshotOptions(1000, Long.MAX_VALUE, 0, 0, 4, 1 << 30);
    TestNode node = TestNode.of(1, NodeOptions.DEFAULT.withSnapshots(options)).asLeader();
    var _ = node.submit("x".repeat(900));
    assertThat(snapshotIndex(node)).isZero();
    var _ = node.submit("x".repeat(100));
    assertThat(snapshotIndex(node)).isPositive();
    assertThat(node.status().baseIndex()).isEqualTo(snapshotIndex(node));
  }

  /// Members that are added to a single one may not know a command before the snapshot.
  @Test
  void the_log_begins_after_a_requested_snapshot_if_there_are_no_other_members() {
    TestNode node = requestingSnapshotAtNote3();
    submit(node, 1, 2);
    assertThat(snapshotIndex(node)).isZero();
    submit(node, 3, 3);
    assertThat(snapshotIndex(node)).isEqualTo(node.status().commitIndex());
    assertThat(node.status().baseIndex()).isEqualTo(snapshotIndex(node));
  }

  /// For the same reason.
  @Test
  void members_are_added_after_a_requested_snapshot() {
    TestNode node = requestingSnapshotAtNote3();
    submit(node, 1, 2);
    assertThat(objectionToSecondMember(node)).isEmpty();
    var _ = node.submitLater(Bytes.utf8("note 3"));
    node.beginWorks();
    assertThat(snapshotIndex(node)).isZero();
    assertThat(objectionToSecondMember(node)).contains(ChangeRefused.Reason.CHANGE_UNDER_WAY);
    node.endWorks().run();
    assertThat(snapshotIndex(node)).isPositive();
    assertThat(objectionToSecondMember(node)).isEmpty();
  }

  /// A program that embeds a node need not ask for objections first.
  @Test
  void a_change_of_members_waits_for_a_requested_snapshot() {
    TestNode node = requestingSnapshotAtNote3();
    var _ = node.submitLater(Bytes.utf8("note 3"));
    node.beginWorks();
    var refused = addSecondMember(node);
    node.node().run(node.now().toNanos());
    assertThat(refused)
        .isCompletedWithValue(
            new Outcome.Done<>(Optional.of(ChangeRefused.Reason.CHANGE_UNDER_WAY), 0));
    node.endWorks().run();
    var _ = addSecondMember(node);
    node.run();
    assertThat(node.status().configuration().members()).containsExactly(SELF, TWO);
  }

  private static CompletableFuture<Outcome<Optional<ChangeRefused.Reason>>> addSecondMember(
      TestNode node) {
    Configuration target = Configuration.of(List.of(SELF)).withLearners(List.of(TWO));
    return node.group().changeMembers(target, node.status().commitIndex(), false);
  }

  private static Optional<ChangeRefused.Reason> objectionToSecondMember(TestNode node) {
    Configuration target = Configuration.of(List.of(SELF)).withLearners(List.of(TWO));
    var objection = node.group().objectionTo(target, node.status().commitIndex(), false);
    node.node().run(node.now().toNanos());
    return ((Outcome.Done<Optional<ChangeRefused.Reason>>) objection.join()).result();
  }

  private static TestNode requestingSnapshotAtNote3() {
    return TestNode.of(
            1,
            NodeOptions.DEFAULT,
            () ->
                new Notes() {
                  private Runnable snapshotRequest = () -> {};

                  @Override
                  public void useFiles(StateFiles files) {
                    snapshotRequest = files::requestSnapshot;
                  }

                  @Override
                  public Integer apply(long index, Bytes command) {
                    if (command.toUtf8().equals("note 3")) {
                      snapshotRequest.run();
                    }
                    return super.apply(index, command);
                  }
                })
        .asLeader();
  }

  /// After a restart, the log and the state must fit into memory.
  @Test
  void a_snapshot_keeps_the_replay_within_the_memory_of_a_start_and_cuts_no_log() {
    SnapshotOptions options =
        new SnapshotOptions(1 << 30, Long.MAX_VALUE, 1 << 30, Long.MAX_VALUE, 8, 1 << 30, 50_000);
    TestNode node = TestNode.of(1, NodeOptions.DEFAULT.withSnapshots(options)).asLeader();
    for (int i = 0; i < 90; i++) {
      var _ = node.submit("x".repeat(900));
    }
    assertThat(snapshotIndex(node)).isZero();
    for (int i = 0; i < 20; i++) {
      var _ = node.submit("x".repeat(900));
    }
    assertThat(snapshotIndex(node)).isPositive();
    assertThat(node.status().baseIndex()).isZero();
  }

  @Test
  void snapshots_keep_the_replay_of_a_busy_group_within_its_memory_limit() {
    SnapshotOptions options = SnapshotOptions.DEFAULT.withMemoryBytesMax(32 << 20);
    assertThat(options.bytesAfter(1L << 40)).isLessThanOrEqualTo(32 << 20);
    assertThat(options.keptBytes()).isEqualTo(SnapshotOptions.DEFAULT.keptBytes());
    assertThat(SnapshotOptions.DEFAULT.withMemoryBytesMax(1L << 30).bytesAfter(1))
        .isEqualTo(SnapshotOptions.DEFAULT.bytesAfter(1));
  }

  @Test
  void a_large_state_has_fewer_snapshots() {
    SnapshotOptions options = SnapshotOptions.DEFAULT;
    assertThat(options.bytesAfter(1)).isEqualTo(64 << 20);
    assertThat(options.bytesAfter(100 << 20)).isEqualTo(100 << 20);
    assertThat(options.bytesAfter(1L << 40)).isEqualTo(256 << 20);
  }

  @Test
  void a_restart_loads_the_snapshot_and_the_log_after_it() {
    TestNode node = alone();
    List<String> first = submit(node, 1, 13);
    node.crash().asLeader();
    assertThat(texts(node)).isEqualTo(first);
    assertThat(snapshotIndex(node)).isPositive();
    submit(node, 14, 40);
    node.crash().asLeader();
    assertThat(texts(node)).hasSize(40).endsWith("note 40");
  }

  /// What is derived from an entry is not written before the entry is.
  @Test
  void a_snapshot_waits_until_its_entries_are_durable() {
    TestNode node = TestNode.of(3, EVERY_TEN).asLeader().slow();
    for (int i = 1; i <= 12; i++) {
      var _ = node.submitLater(Bytes.utf8("note " + i));
    }
    node.run();
    // Two and three have it, so it is decided.
    node.acknowledge(TWO).acknowledge(THREE);
    assertThat(texts(node)).hasSize(12);
    assertThat(node.snapshots()).noneMatch(name -> name.endsWith(".snapshot"));
    node.sync();
    assertThat(node.snapshots()).anyMatch(name -> name.endsWith(".snapshot"));
  }

  @Test
  void two_snapshots_of_a_group_are_kept_and_older_ones_are_deleted() {
    TestNode node = alone();
    submit(node, 1, 50);
    assertThat(node.snapshots()).hasSize(2);
    node.crash();
    assertThat(node.snapshots()).as("a start needs the newest only").hasSize(1);
  }

  @Test
  void a_full_disk_prevents_only_the_snapshot() {
    TestNode node = alone();
    node.files().limit(node.files().used() + 10);
    submit(node, 1, 25);
    assertThat(snapshotIndex(node)).isZero();
    assertThat(texts(node)).hasSize(25);
    node.files().limit(Long.MAX_VALUE);
    submit(node, 26, 40);
    assertThat(snapshotIndex(node)).isPositive();
  }

  // ---- the node's log

  @Test
  void segments_that_no_group_needs_are_deleted() {
    TestNode node = TestNode.of(1, EVERY_TEN).recordsPerSegment(5).asLeader();
    submit(node, 1, 100);
    assertThat(node.firstSegment()).isGreaterThan(10);
    node.crash().asLeader();
    assertThat(texts(node)).hasSize(100);
  }

  /// The vote, the term and the peers that were met stood in segments that are gone.
  @Test
  void needed_records_of_old_segments_are_written_again() {
    TestNode node = TestNode.of(3, EVERY_TEN).recordsPerSegment(5).asLeader();
    node.node().meet(TWO, 77, verdict -> assertThat(verdict).isEmpty());
    long epoch = node.status().epoch();
    for (int i = 1; i <= 60; i++) {
      var _ = node.submitLater(Bytes.utf8("note " + i));
      node.run();
      node.acknowledge(TWO).acknowledge(THREE);
    }
    assertThat(node.firstSegment()).isGreaterThan(5);
    node.crash();
    assertThat(node.status().epoch()).isEqualTo(epoch);
    node.node().meet(TWO, 78, verdict -> assertThat(verdict).isPresent());
  }

  /// Its few entries would keep the whole log.
  @Test
  void an_idle_group_does_not_retain_segments_of_a_busy_one() {
    TestNode node = TestNode.of(1, EVERY_TEN).recordsPerSegment(5);
    Group<Notes, Integer> idle =
        node.node().host(GROUP + 1, Configuration.of(List.of(SELF)), new Notes());
    node.asLeader();
    CompletableFuture<Outcome<Integer>> said = idle.submit(Bytes.utf8("the only word"));
    node.run();
    assertThat(said.join()).isInstanceOf(Outcome.Done.class);
    submit(node, 1, 200);
    assertThat(idle.status().snapshotIndex()).isPositive();
    assertThat(node.firstSegment()).isGreaterThan(20);
  }

  /// The node would continue from the older one, without entries that it has acknowledged.
  @Test
  void a_start_misses_a_snapshot_of_which_the_log_has_nothing_more() {
    TestNode node = TestNode.of(1, EVERY_TEN).recordsPerSegment(5);
    Group<Notes, Integer> busy =
        node.node().host(GROUP + 1, Configuration.of(List.of(SELF)), new Notes());
    node.asLeader();
    submit(node, 1, 25);
    for (int i = 0; i < 200; i++) {
      var _ = busy.submit(Bytes.utf8("note"));
      node.run();
    }
    List<String> ofIdle =
        node.snapshots().stream()
            .filter(name -> name.startsWith("%016x".formatted(GROUP)))
            .toList();
    assertThat(ofIdle).hasSize(2);
    node.files().remove(ofIdle.getLast());
    node.files().remove(ofIdle.getLast() + ".copy");
    assertThatThrownBy(node::crash).hasMessageContaining("which is missing");
  }

  /// In an idle group such a value may never be decided: a deposed leader has proposed it only to
  /// this node.
  @Test
  void values_that_are_not_chosen_do_not_retain_segments() {
    NodeOptions options = EVERY_TEN.withEngine(new EngineKind.MultiPaxos());
    TestNode node = TestNode.of(3, options).recordsPerSegment(5);
    Ballot ballot = new Ballot(1, TWO);
    List<Value> values = new ArrayList<>();
    for (int i = 1; i <= 20; i++) {
      values.add(new Value(1, note("note " + i)));
    }
    node.receive(TWO, new PeerMessage.Protocol(GROUP, new Accept(ballot, 0, 1, values, 12)));
    writeOfOthers(node, 200);
    assertThat(snapshotIndex(node)).isEqualTo(12);
    assertThat(node.firstSegment()).isGreaterThan(20);
    node.crash();
    Prepare prepare = new Prepare(new Ballot(2, THREE), 1, true);
    node.receive(THREE, new PeerMessage.Protocol(GROUP, prepare));
    assertThat(node.sentTo(THREE, PeerMessage.Protocol.class))
        .extracting(PeerMessage.Protocol::message)
        .filteredOn(Promise.class::isInstance)
        .singleElement(as(type(Promise.class)))
        .satisfies(promise -> assertThat(promise.accepted()).hasSize(8));
  }

  @Test
  void uncommitted_entries_do_not_retain_segments() {
    TestNode node = TestNode.of(3, EVERY_TEN).recordsPerSegment(5).asFollowerOf(TWO, 4);
    List<Entry> entries = new ArrayList<>();
    for (int i = 1; i <= 20; i++) {
      entries.add(TestNode.entry(4, i, note("note " + i)));
    }
    node.receive(TWO, new AppendEntries(4, TestNode.id(0, 0), entries, 12));
    writeOfOthers(node, 200);
    assertThat(snapshotIndex(node)).isEqualTo(12);
    assertThat(node.firstSegment()).isGreaterThan(20);
    node.crash();
    assertThat(node.status().lastIndex()).isEqualTo(20);
  }

  /// This must be a single record, because a crash can keep only the first of several.
  @Test
  void long_uncommitted_entries_do_not_retain_segments() {
    TestNode node = TestNode.of(3, EVERY_TEN).recordsPerSegment(5).asFollowerOf(TWO, 4);
    List<Entry> entries = new ArrayList<>();
    for (int i = 1; i <= 20; i++) {
      entries.add(TestNode.entry(4, i, note("x".repeat(300_000))));
    }
    node.receive(TWO, new AppendEntries(4, TestNode.id(0, 0), entries, 12));
    writeOfOthers(node, 200);
    assertThat(node.firstSegment()).isGreaterThan(20);
    node.crash();
    assertThat(node.status().lastIndex()).isEqualTo(20);
  }

  /// It takes no commands then, and without commands no snapshot would be due.
  @Test
  void a_full_log_triggers_snapshots() {
    SnapshotOptions options = new SnapshotOptions(1 << 20, 100, 0, 0, 8, 1 << 30);
    TestNode node =
        TestNode.of(1, NodeOptions.DEFAULT.withSnapshots(options)).recordsPerSegment(5).asLeader();
    submit(node, 1, 25);
    assertThat(node.firstSegment()).isEqualTo(1);
    node.full(true).run();
    assertThat(node.firstSegment()).isGreaterThan(4);
    node.crash().asLeader();
    assertThat(texts(node)).hasSize(25);
  }

  /// The second newest snapshot is kept only for other members.
  @Test
  void the_older_snapshot_is_deleted_if_the_next_one_has_no_space() {
    SnapshotOptions options = new SnapshotOptions(1 << 20, 10, 0, 0, 8, 1 << 30);
    TestNode node =
        TestNode.of(1, NodeOptions.DEFAULT.withSnapshots(options)).recordsPerSegment(5).asLeader();
    submit(node, 1, 25);
    assertThat(node.snapshots()).hasSize(2);
    node.files().limit(node.files().used() + 250);
    submit(node, 26, 27);
    long before = snapshotIndex(node);
    node.full(true).run();
    assertThat(snapshotIndex(node)).as("no room").isEqualTo(before);
    node.pass(Duration.ofMinutes(1));
    assertThat(snapshotIndex(node)).isEqualTo(node.group().status().appliedIndex());
    assertThat(node.firstSegment()).isGreaterThan(4);
  }

  /// The next snapshot would wait behind that, and nothing would make room but an operator.
  @Test
  void the_older_snapshot_is_deleted_if_the_log_has_no_space() {
    SnapshotOptions options = new SnapshotOptions(1 << 20, 10, 0, 0, 8, 1 << 30);
    TestNode node =
        TestNode.of(1, NodeOptions.DEFAULT.withSnapshots(options)).recordsPerSegment(5).asLeader();
    submit(node, 1, 29);
    var _ = node.slow().submit("note 30");
    node.full(true).run();
    assertThat(node.snapshots()).hasSize(2);
    node.pass(Duration.ofMinutes(1));
    assertThat(node.snapshots()).hasSize(1);
  }

  private static void writeOfOthers(TestNode node, int records) {
    for (int port = 1; port <= records; port++) {
      node.node().locate(THREE, List.of(new HostPort("host", port)));
      node.run();
    }
  }

  // ---- giving them to others

  @Test
  void a_snapshot_is_sent_in_blocks() throws IOException {
    TestNode node = alone();
    submit(node, 1, 12);
    MemoryDisk there = new MemoryDisk();
    var incoming = SnapshotStore.open(there).receive(GROUP, snapshotIndex(node));
    boolean complete = false;
    long index = 0;
    while (!complete) {
      node.receive(TWO, new SnapshotRequest(GROUP, 5, index, incoming.length()));
      SnapshotBlock block = node.sentTo(TWO, SnapshotBlock.class).getFirst();
      assertThat(block.offset()).isEqualTo(incoming.length());
      index = block.index();
      complete = incoming.append(block.content().asBuffer());
    }
    Snapshot copy = incoming.finish();
    assertThat(index).isEqualTo(snapshotIndex(node));
    assertThat(SnapshotStore.open(there).head(copy)).isNotNull();
  }

  /// Each answer takes 1 MiB, and the member repeats its request every second.
  @Test
  void a_repeated_request_is_answered_once_after_the_disk_has_stalled() {
    TestNode node = alone();
    submit(node, 1, 12);
    SnapshotRequest request = new SnapshotRequest(GROUP, 5, 0, 0);
    for (int i = 0; i < 5; i++) {
      node.receiveInOneRun(TWO, request);
    }
    node.endWorks().run();
    assertThat(node.sentTo(TWO, SnapshotBlock.class)).hasSize(1);
    node.receive(TWO, request);
    assertThat(node.sentTo(TWO, SnapshotBlock.class)).hasSize(1);
  }

  @Test
  void a_block_names_the_epoch_of_its_source_to_peers_that_understand_that() {
    TestNode node = alone();
    submit(node, 1, 12);
    SnapshotRequest request = new SnapshotRequest(GROUP, 5, 0, 0);
    node.receive(TWO, request);
    assertThat(node.sentTo(TWO, SnapshotBlock.class).getFirst().sourceEpoch()).isEmpty();
    node.receive(TWO, new PeerMessage.Version(1, false)).receive(TWO, request);
    assertThat(node.sentTo(TWO, SnapshotBlock.class).getFirst().sourceEpoch())
        .contains(new Engine.Epoch(node.status().epoch()));
  }

  @Test
  void a_replica_without_a_recent_snapshot_reports_that_and_takes_one() {
    TestNode node = alone();
    submit(node, 1, 4);
    long applied = node.group().status().appliedIndex();
    node.receive(TWO, new SnapshotRequest(GROUP, applied, 0, 0));
    assertThat(node.sentTo(TWO, SnapshotUnavailable.class)).hasSize(1);
    node.receive(TWO, new SnapshotRequest(GROUP, applied, 0, 0));
    assertThat(node.sentTo(TWO, SnapshotBlock.class)).hasSize(1);
    node.receive(TWO, new SnapshotRequest(GROUP, applied + 1, 0, 0));
    assertThat(node.sentTo(TWO, SnapshotUnavailable.class)).hasSize(1);
  }

  /// The next snapshot would delete the log that follows this one, and the member would have to
  /// start again.
  @Test
  void the_next_snapshot_waits_while_a_member_fetches_the_last_one() {
    TestNode node = alone();
    submit(node, 1, 10);
    long given = snapshotIndex(node);
    node.receive(TWO, new SnapshotRequest(GROUP, 5, given, 0));
    submit(node, 11, 40);
    assertThat(snapshotIndex(node)).isEqualTo(given);
    node.pass(EVERY_TEN.engineOptions().electionTimeout().multipliedBy(5));
    assertThat(snapshotIndex(node)).as("he has asked no more").isGreaterThan(given);
  }

  @Test
  void the_next_snapshot_waits_for_a_slow_member() {
    TestNode node = alone();
    submit(node, 1, 10);
    long given = snapshotIndex(node);
    Duration timeout = EVERY_TEN.engineOptions().electionTimeout().multipliedBy(5);
    node.receive(TWO, new SnapshotRequest(GROUP, 5, given, 0));
    node.pass(timeout.multipliedBy(2));
    node.receive(TWO, new SnapshotRequest(GROUP, 5, given, 1));
    submit(node, 11, 40);
    node.pass(timeout.multipliedBy(7));
    assertThat(snapshotIndex(node)).isEqualTo(given);
    node.pass(timeout);
    assertThat(snapshotIndex(node)).isGreaterThan(given);
  }

  @Test
  void the_next_snapshot_does_not_wait_for_hours_after_an_outage_during_a_transfer() {
    TestNode node = alone();
    submit(node, 1, 10);
    long given = snapshotIndex(node);
    node.receive(TWO, new SnapshotRequest(GROUP, 5, given, 0));
    long offset = node.sentTo(TWO, SnapshotBlock.class).getFirst().content().length();
    node.pass(Duration.ofHours(1)).receive(TWO, new SnapshotRequest(GROUP, 5, given, offset));
    submit(node, 11, 40);
    assertThat(snapshotIndex(node)).isEqualTo(given);
    node.pass(Duration.ofMinutes(5));
    assertThat(snapshotIndex(node)).isGreaterThan(given);
  }

  /// The member may fetch a snapshot from another source, or need the log after the snapshot that
  /// it has fetched.
  @Test
  void the_next_snapshot_waits_until_the_fetching_member_has_caught_up() {
    TestNode node = TestNode.of(3, EVERY_TEN).asLeader();
    for (int i = 1; i <= 40; i++) {
      var _ = node.submit("note " + i);
      node.acknowledge(TWO);
    }
    assertThat(snapshotIndex(node)).isLessThan(20);
    node.acknowledge(THREE).pass(EVERY_TEN.engineOptions().heartbeatInterval());
    assertThat(snapshotIndex(node)).isGreaterThan(40);
  }

  @Test
  void the_log_is_kept_for_a_member_that_began_to_fetch_during_the_next_snapshot() {
    TestNode node = TestNode.of(3, EVERY_TEN).asLeader();
    writeTen(node);
    node.pass(EVERY_TEN.engineOptions().heartbeatInterval());
    long given = snapshotIndex(node);
    long base = node.status().baseIndex();
    writeTen(node.slow());
    node.receive(TWO, new SnapshotRequest(GROUP, 5, given, 0));
    node.sync();
    assertThat(snapshotIndex(node)).isGreaterThan(given);
    assertThat(node.status().baseIndex()).isEqualTo(base);
  }

  private static void writeTen(TestNode node) {
    for (int i = 0; i < 10; i++) {
      var _ = node.submitLater(Bytes.utf8("note"));
    }
    node.run();
    node.acknowledge(TWO).acknowledge(THREE);
  }

  @Test
  void the_wait_ends_at_four_times_the_segments_of_a_group() {
    TestNode node = TestNode.of(1, EVERY_TEN).recordsPerSegment(5).asLeader();
    submit(node, 1, 10);
    long given = snapshotIndex(node);
    node.receive(TWO, new SnapshotRequest(GROUP, 5, given, 0));
    submit(node, 11, 40);
    assertThat(snapshotIndex(node)).isEqualTo(given);
    submit(node, 41, 100);
    assertThat(snapshotIndex(node)).isGreaterThan(given);
  }

  @Test
  void snapshots_for_a_short_replay_leave_a_fetching_member_its_log() {
    SnapshotOptions options =
        new SnapshotOptions(1 << 20, 10, 1 << 20, 3, 4, Long.MAX_VALUE, 10_000);
    TestNode node = TestNode.of(1, NodeOptions.DEFAULT.withSnapshots(options)).asLeader();
    submit(node, 1, 10);
    long given = snapshotIndex(node);
    node.receive(TWO, new SnapshotRequest(GROUP, 5, given, 0));
    for (int i = 0; i < 45; i++) {
      var _ = node.submit("x".repeat(900));
    }
    assertThat(snapshotIndex(node)).isGreaterThan(given);
    assertThat(node.status().baseIndex()).isLessThanOrEqualTo(given);
  }

  @Test
  void the_next_snapshot_does_not_wait_if_the_log_is_full() {
    TestNode node = alone();
    submit(node, 1, 10);
    long given = snapshotIndex(node);
    node.receive(TWO, new SnapshotRequest(GROUP, 5, given, 0));
    submit(node, 11, 40);
    node.full(true).pass(EVERY_TEN.engineOptions().heartbeatInterval());
    assertThat(snapshotIndex(node)).isGreaterThan(given);
  }

  @Test
  void the_wait_ends_when_the_log_has_grown_by_the_size_of_the_snapshot() {
    SnapshotOptions options = new SnapshotOptions(1000, Long.MAX_VALUE, 0, 0, 4, 1 << 30);
    TestNode node = TestNode.of(1, NodeOptions.DEFAULT.withSnapshots(options)).asLeader();
    var _ = node.submit("x".repeat(3000));
    long given = snapshotIndex(node);
    node.receive(TWO, new SnapshotRequest(GROUP, 1, given, 0));
    var _ = node.submit("x".repeat(3000)); // 3000 and some are due then, and as many more may wait
    assertThat(snapshotIndex(node)).isEqualTo(given);
    var _ = node.submit("x".repeat(4000));
    assertThat(snapshotIndex(node)).isGreaterThan(given);
  }

  /// No entry was applied since the snapshot. Other members may have none.
  @Test
  void a_damaged_snapshot_is_taken_again() {
    TestNode node = alone();
    submit(node, 1, 10);
    String file = node.snapshots().getFirst();
    byte[] content = node.files().content(file);
    content[content.length / 2] ^= 1;
    node.files().put(file, content);
    node.receive(TWO, new SnapshotRequest(GROUP, 5, 0, 0));
    assertThat(node.sentTo(TWO, SnapshotUnavailable.class)).hasSize(1);
    node.receive(TWO, new SnapshotRequest(GROUP, 5, 0, 0));
    assertThat(node.sentTo(TWO, SnapshotBlock.class)).hasSize(1);
  }

  @Test
  void an_invalid_snapshot_request_is_harmless() {
    TestNode node = alone();
    submit(node, 1, 12);
    long index = snapshotIndex(node);
    for (long offset : new long[] {-1, 1, 1 << 20, Long.MAX_VALUE}) {
      node.receive(TWO, new SnapshotRequest(GROUP, 5, index, offset));
      assertThat(node.sentTo(TWO, SnapshotUnavailable.class)).as("offset %d", offset).hasSize(1);
    }
    assertThat(texts(node)).hasSize(12);
  }

  // ---- getting one

  /// Another member's snapshot: its state is one note for each word.
  private static final class Source {
    private final SnapshotStore store;
    private final Snapshot snapshot;
    private Optional<Engine.Epoch> epoch = Optional.empty();

    Source(long epoch, long index, String... words) throws IOException {
      this(facts(epoch, index), index, words);
    }

    Source(Bytes facts, long index, String... words) throws IOException {
      store = SnapshotStore.open(new MemoryDisk());
      Notes notes = new Notes();
      for (String word : words) {
        notes.apply(1, Bytes.utf8(word));
      }
      snapshot = store.write(GROUP, index, facts, notes.view()::writeTo);
    }

    private static Bytes facts(long epoch, long index) {
      Configuration members = Configuration.of(List.of(SELF, TWO, THREE));
      return new SnapshotMetadata(new SnapshotHead(epoch, index, members), 5000, 0).encode();
    }

    SnapshotBlock block(long offset) throws IOException {
      return new SnapshotBlock(
          GROUP, snapshot.index(), offset, store.blocks(snapshot, offset, 1), epoch);
    }

    /// Answers the requests of the node until there are no more.
    void answer(TestNode node) throws IOException {
      List<SnapshotRequest> asked = node.sentTo(TWO, SnapshotRequest.class);
      while (!asked.isEmpty()) {
        node.receive(TWO, block(asked.getLast().offset()));
        asked = node.sentTo(TWO, SnapshotRequest.class);
      }
    }
  }

  /// Until it is tried again.
  private static final Duration AFTER_A_FAILURE =
      EVERY_TEN.engineOptions().electionTimeout().multipliedBy(5);

  private static TestNode behind() {
    return TestNode.of(3, EVERY_TEN).asFollowerOf(TWO, 4);
  }

  /// A follower whose leader has just told it to fetch a snapshot that reaches 30.
  private static TestNode fetching() {
    return behind().receive(TWO, new InstallSnapshot(4, TWO, 30));
  }

  private static SnapshotRequest lastRequest(TestNode node) {
    return node.sentTo(TWO, SnapshotRequest.class).getLast();
  }

  @Test
  void a_follower_that_is_too_far_behind_installs_a_snapshot() throws IOException {
    TestNode node = fetching();
    assertThat(lastRequest(node)).isEqualTo(new SnapshotRequest(GROUP, 30, 0, 0));
    new Source(3, 32, "these", "are", "here").answer(node);
    assertThat(node.raftSentTo(TWO, AppendAccepted.class))
        .containsExactly(new AppendAccepted(4, 30));
    assertThat(texts(node)).containsExactly("these", "are", "here");
    assertThat(node.group().status().appliedIndex()).isEqualTo(32);
    node.crash();
    assertThat(texts(node)).containsExactly("these", "are", "here");
  }

  /// The source is in a later term than this node and the leader that this node follows. That
  /// leader is deposed, and may not hold what the snapshot covers.
  @Test
  void an_installed_snapshot_raises_the_epoch_to_that_of_its_source() throws IOException {
    TestNode node = fetching();
    Source source = new Source(3, 32, "these", "are", "here");
    source.epoch = Optional.of(new Engine.Epoch(7));
    source.answer(node);
    assertThat(node.raftSentTo(TWO, AppendAccepted.class)).isEmpty();
    assertThat(node.status().epoch()).isEqualTo(7);
    assertThat(node.group().status().appliedIndex()).isEqualTo(32);
  }

  /// Such a follower does not know that it should enter the epoch of a snapshot's source. It may
  /// acknowledge to a deposed leader what that leader does not hold.
  @Test
  void a_follower_of_the_first_release_does_not_stop_a_deposed_leader() {
    TestNode node = TestNode.of(3, EVERY_TEN).asLeader();
    AppendAccepted beyond = new AppendAccepted(node.status().epoch(), 100);
    assertThat(node.receive(TWO, beyond).status().leads()).isTrue();
    node.receive(TWO, new PeerMessage.Version(1, false));
    assertThatThrownBy(() -> node.receive(TWO, beyond)).isInstanceOf(InvariantViolation.class);
  }

  /// The new member may be needed to elect the next leader, and only this node has its address.
  @Test
  void a_member_that_was_added_after_the_snapshot_is_known() throws IOException {
    TestNode node = fetching();
    Source source = new Source(3, 32, "these");
    Bytes whole = source.store.blocks(source.snapshot, 0, 1 << 20);
    node.receiveInOneRun(TWO, new SnapshotBlock(GROUP, 32, 0, whole)).endWorks();
    NodeId four = new NodeId(4);
    Configuration members = Configuration.of(List.of(SELF, TWO, THREE, four));
    Content change = new Content.Membership(new RequestId(5, 1), members);
    List<Entry> entries = List.of(TestNode.entry(4, 33, change));
    node.receive(TWO, new AppendEntries(4, TestNode.id(3, 32), entries, 32));
    assertThat(node.status().configuration()).isEqualTo(members);
    assertThat(node.node().members()).contains(four);
  }

  /// A crash has prevented the record that restarts the log after the snapshot. The next start has
  /// to write it, or the start after that would find a gap.
  @Test
  void a_start_with_a_void_log_records_that() throws IOException {
    TestNode node = behind();
    node.replicate(TWO, 4, note("a"), note("b")).slow();
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    new Source(4, 32, "these", "are", "here").answer(node);
    node.crash().sync().asFollowerOf(TWO, 4);
    assertThat(node.group().status().appliedIndex()).isEqualTo(32);
    Content next = note("next");
    node.receive(
        TWO, new AppendEntries(4, TestNode.id(4, 32), List.of(TestNode.entry(4, 33, next)), 33));
    node.sync().crash();
    node.asFollowerOf(TWO, 4).receive(TWO, new Heartbeat(4, 0, 33));
    assertThat(texts(node)).containsExactly("these", "are", "here", "next");
  }

  /// The log was continued while the last block was being stored, and the disk has yet to write
  /// what the snapshot covers. The log may go only then, however long it is.
  @Test
  void the_log_is_not_deleted_before_its_successor_is_durable() throws IOException {
    TestNode node = behind().recordsPerSegment(1).slow();
    node.node().connected(THREE);
    node.receive(TWO, new InstallSnapshot(4, TWO, 3));
    Source source = new Source(4, 3, "a", "b", "c");
    Bytes whole = source.store.blocks(source.snapshot, 0, 1 << 20);
    node.receiveInOneRun(TWO, new SnapshotBlock(GROUP, 3, 0, whole));
    for (int port = 1; port <= 8; port++) {
      node.node().locate(THREE, List.of(new HostPort("host", port)));
      node.node().run(node.now().toNanos());
    }
    List<Entry> entries =
        List.of(
            TestNode.entry(4, 1, note("a")),
            TestNode.entry(4, 2, note("b")),
            TestNode.entry(4, 3, note("c")));
    node.receiveInOneRun(TWO, new AppendEntries(4, TestNode.id(0, 0), entries, 3));
    for (int i = 0; i < 10; i++) {
      node.syncFirst();
    }
    assertThat(node.firstSegment()).isGreaterThan(8);
    assertThat(texts(node)).containsExactly("a", "b", "c");
  }

  @Test
  void a_snapshot_is_fetched_from_the_source_that_the_leader_names() throws IOException {
    TestNode node = behind();
    node.receive(TWO, new InstallSnapshot(4, THREE, 30));
    assertThat(node.sentTo(TWO, SnapshotRequest.class)).isEmpty();
    assertThat(node.sentTo(THREE, SnapshotRequest.class)).hasSize(1);
    node.receive(TWO, new Source(3, 32, "from", "somebody", "else").block(0));
    assertThat(node.sentTo(TWO, SnapshotRequest.class)).isEmpty();
  }

  @Test
  void a_lost_block_is_requested_again() throws IOException {
    TestNode node = fetching();
    Source source = new Source(3, 32, "word");
    node.receive(TWO, source.block(0));
    SnapshotRequest lost = lastRequest(node);
    assertThat(lost.offset()).isPositive();
    assertThat(lost.index()).isEqualTo(32);
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    assertThat(node.sentTo(TWO, SnapshotRequest.class)).as("not at once").isEmpty();
    node.pass(EVERY_TEN.engineOptions().electionTimeout().plusMillis(1));
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    assertThat(lastRequest(node)).isEqualTo(lost);
    source.answer(node);
    assertThat(texts(node)).containsExactly("word");
  }

  /// A long fetch may lose many of them, such as one with each broken connection.
  @Test
  void each_lost_block_is_requested_again_as_soon_as_the_first() throws IOException {
    TestNode node = behind();
    String[] words = new String[600_000];
    Arrays.fill(words, "some words that make it long");
    Source source = new Source(4, 32, words);
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    SnapshotRequest lost = lastRequest(node);
    for (int i = 0; i < 8; i++) {
      node.pass(EVERY_TEN.engineOptions().electionTimeout().plusMillis(1));
      node.receive(TWO, new InstallSnapshot(4, TWO, 30));
      assertThat(lastRequest(node)).isEqualTo(lost);
      node.receive(TWO, source.block(lost.offset()));
      node.receive(TWO, source.block(lastRequest(node).offset()));
      lost = lastRequest(node);
    }
  }

  /// The connection may have been broken for hours.
  @Test
  void a_block_that_was_lost_many_times_is_requested_again_within_seconds() throws IOException {
    TestNode node = fetching();
    SnapshotRequest lost = lastRequest(node);
    for (int i = 0; i < 100; i++) {
      node.pass(Duration.ofMinutes(1));
      node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    }
    assertRequestedAgainWithin(17, lost, node);
  }

  private static void assertRequestedAgainWithin(
      int timeouts, SnapshotRequest lost, TestNode node) {

    node.pass(EVERY_TEN.engineOptions().electionTimeout().multipliedBy(timeouts));
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    assertThat(lastRequest(node)).isEqualTo(lost);
  }

  @Test
  void a_block_is_requested_again_soon_when_its_source_has_connected_anew() throws IOException {
    TestNode node = fetching();
    SnapshotRequest lost = lastRequest(node);
    for (int i = 0; i < 10; i++) {
      node.pass(Duration.ofMinutes(2));
      node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    }
    node.node().connected(TWO);
    assertRequestedAgainWithin(2, lost, node);
  }

  @Test
  void an_earlier_outage_does_not_keep_a_fetch_at_a_dead_source() throws IOException {
    TestNode node = fetching();
    Source source = new Source(3, 32, "word".repeat(100));
    node.pass(Duration.ofMinutes(1)).receive(TWO, source.block(0));
    node.receive(TWO, source.block(lastRequest(node).offset()));
    assertChangesItsSource(node);
  }

  @Test
  void a_stall_of_the_own_disk_does_not_keep_a_fetch_at_a_dead_source() throws IOException {
    TestNode node = fetching();
    node.receiveInOneRun(TWO, new Source(3, 32, "word").block(0)).runWithoutWorks();
    node.passInOneRun(Duration.ofMinutes(1)).runWithoutWorks();
    node.run();
    assertChangesItsSource(node);
  }

  @Test
  void a_fetch_keeps_a_slow_source_that_has_sent_a_short_block_at_once() throws IOException {
    TestNode node = fetching();
    Source source = new Source(3, 32, "word");
    node.pass(Duration.ofSeconds(4)).receive(TWO, source.block(0));
    node.receive(TWO, source.block(lastRequest(node).offset()));
    node.pass(Duration.ofSeconds(10)).receive(THREE, new InstallSnapshot(5, THREE, 30));
    assertThat(node.sentTo(THREE, SnapshotRequest.class)).isEmpty();
  }

  private static void assertChangesItsSource(TestNode node) {
    node.pass(AFTER_A_FAILURE.plusMillis(1)).receive(THREE, new InstallSnapshot(5, THREE, 30));
    assertThat(node.sentTo(THREE, SnapshotRequest.class)).hasSize(1);
  }

  @Test
  void a_replica_reports_how_much_it_has_fetched() throws IOException {
    TestNode node = fetching();
    Source source = new Source(3, 32, "word");
    node.receive(TWO, source.block(0));
    assertThat(node.group().fetchedBytes()).isEqualTo(source.block(0).content().length());
    source.answer(node);
    assertThat(node.group().fetchedBytes()).isZero();
  }

  @Test
  void a_damaged_block_is_requested_again() throws IOException {
    TestNode node = fetching();
    Source source = new Source(3, 32, "word");
    byte[] altered = source.block(0).content().toArray();
    altered[20] ^= 1;
    node.receive(TWO, new SnapshotBlock(GROUP, 32, 0, Bytes.wrap(altered)));
    assertThat(lastRequest(node).offset()).isZero();
    source.answer(node);
    assertThat(texts(node)).containsExactly("word");
  }

  @Test
  void a_fetch_restarts_after_several_damaged_blocks() throws IOException {
    TestNode node = fetching();
    for (int i = 0; i < 3; i++) {
      assertThat(lastRequest(node).offset()).isZero();
      node.receive(TWO, new SnapshotBlock(GROUP, 32, 0, Bytes.utf8("nothing of the kind")));
    }
    assertThat(node.sentTo(TWO, SnapshotRequest.class)).isEmpty();
    assertThat(node.snapshots()).isEmpty();
    node.pass(AFTER_A_FAILURE);
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    assertThat(lastRequest(node)).isEqualTo(new SnapshotRequest(GROUP, 30, 0, 0));
    new Source(3, 40, "word").answer(node);
    assertThat(texts(node)).containsExactly("word");
  }

  @Test
  void a_fetched_snapshot_that_cannot_be_read_is_discarded() throws IOException {
    TestNode node = fetching();
    new Source(Bytes.utf8("of another version"), 32, "old").answer(node);
    assertThat(node.snapshots()).isEmpty();
    node.pass(AFTER_A_FAILURE);
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    new Source(3, 32, "new").answer(node);
    assertThat(texts(node)).containsExactly("new");
  }

  @Test
  void a_fetch_restarts_with_a_newer_snapshot_if_the_source_deleted_the_old_one()
      throws IOException {
    TestNode node = fetching();
    node.receive(TWO, new Source(3, 32, "old").block(0));
    node.receive(TWO, new SnapshotUnavailable(GROUP, 32));
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    assertThat(lastRequest(node)).isEqualTo(new SnapshotRequest(GROUP, 30, 0, 0));
    new Source(3, 50, "new").answer(node);
    assertThat(texts(node)).containsExactly("new");
    assertThat(node.snapshots()).hasSize(1);
  }

  /// Each copy of an answer delays the next one.
  @Test
  void a_slow_connection_gets_few_requests_again() throws IOException {
    assertThat(requestsOfSlowFetch(Duration.ofSeconds(3), Duration.ofSeconds(30))).isLessThan(10);
  }

  @Test
  void a_connection_that_delivers_copies_slowly_gets_longer_pauses() throws IOException {
    assertThat(requestsOfSlowFetch(Duration.ofSeconds(30), Duration.ofMinutes(60))).isLessThan(15);
  }

  private int requestsOfSlowFetch(Duration perBlock, Duration atMost) throws IOException {
    TestNode node = behind();
    String[] words = new String[10_000];
    Arrays.fill(words, "some words that make it long");
    Source source = new Source(4, 32, words);
    SortedMap<Duration, SnapshotRequest> answers = new TreeMap<>();
    Duration begun = node.now();
    Duration free = begun;
    int requests = 0;
    while (node.status().commitIndex() < 32) {
      assertThat(node.now().minus(begun)).isLessThan(atMost);
      node.receive(TWO, new InstallSnapshot(4, THREE, 30));
      if (!answers.isEmpty() && answers.firstKey().compareTo(node.now()) <= 0) {
        node.receive(THREE, source.block(answers.remove(answers.firstKey()).offset()));
      }
      for (SnapshotRequest request : node.sentTo(THREE, SnapshotRequest.class)) {
        requests++;
        free = Collections.max(List.of(free, node.now())).plus(perBlock);
        answers.put(free, request);
      }
      node.pass(Duration.ofMillis(100));
    }
    return requests;
  }

  @Test
  void a_duplicate_block_is_ignored() throws IOException {
    TestNode node = fetching();
    Source source = new Source(3, 32, "word");
    node.receive(TWO, source.block(0));
    node.receive(TWO, source.block(0));
    assertThat(node.sentTo(TWO, SnapshotRequest.class)).isEmpty();
  }

  @Test
  void a_full_disk_stops_the_fetch_but_not_the_node() throws IOException {
    TestNode node = behind();
    node.files().limit(node.files().used());
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    Source source = new Source(3, 32, "word");
    node.receive(TWO, source.block(0));
    assertThat(node.sentTo(TWO, SnapshotRequest.class)).isEmpty();
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    assertThat(node.sentTo(TWO, SnapshotRequest.class)).as("not with every heartbeat").isEmpty();
    node.pass(AFTER_A_FAILURE);
    node.files().limit(Long.MAX_VALUE);
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    source.answer(node);
    assertThat(texts(node)).containsExactly("word");
  }

  @Test
  void a_fetch_respects_the_rate_limit() throws IOException {
    SnapshotOptions slow = new SnapshotOptions(1 << 20, 10, 1 << 20, 3, 4, 10);
    TestNode node = TestNode.of(3, NodeOptions.DEFAULT.withSnapshots(slow)).asFollowerOf(TWO, 4);
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    SnapshotBlock block = new Source(3, 32, "word").block(0);
    node.receive(TWO, block);
    assertThat(node.sentTo(TWO, SnapshotRequest.class)).isEmpty();
    long millis = block.content().length() * 1000L / 10;
    node.pass(Duration.ofMillis(millis - 1));
    assertThat(node.sentTo(TWO, SnapshotRequest.class)).isEmpty();
    node.pass(Duration.ofMillis(1));
    assertThat(node.sentTo(TWO, SnapshotRequest.class)).hasSize(1);
  }

  /// It would begin anew each time.
  @Test
  void a_slow_fetch_keeps_its_source() throws IOException {
    SnapshotOptions slow = new SnapshotOptions(1 << 20, 10, 1 << 20, 3, 4, 10);
    TestNode node = TestNode.of(3, NodeOptions.DEFAULT.withSnapshots(slow)).asFollowerOf(TWO, 4);
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    SnapshotBlock block = new Source(3, 32, "word").block(0);
    assertThat(block.content().length()).isGreaterThan(80);
    node.receive(TWO, block);
    node.pass(Duration.ofSeconds(7));
    node.receive(TWO, new InstallSnapshot(4, THREE, 30));
    assertThat(node.sentTo(THREE, SnapshotRequest.class)).isEmpty();
  }

  @Test
  void the_rate_limit_applies_to_all_groups_together() throws IOException {
    SnapshotOptions slow = new SnapshotOptions(1 << 20, 10, 1 << 20, 3, 4, 10);
    TestNode node = TestNode.of(3, NodeOptions.DEFAULT.withSnapshots(slow));
    long other = GROUP + 1;
    node.node().host(other, Configuration.of(List.of(SELF, TWO, THREE)), new Notes());
    Bytes content = new Source(3, 32, "word").block(0).content();
    for (long group : new long[] {GROUP, other}) {
      node.receive(TWO, new PeerMessage.Protocol(group, new InstallSnapshot(4, TWO, 30)));
      node.receive(TWO, new SnapshotBlock(group, 32, 0, content));
    }
    Duration each = Duration.ofMillis(content.length() * 1000L / 10);
    node.pass(each);
    assertThat(node.sentTo(TWO, SnapshotRequest.class))
        .extracting(SnapshotRequest::group)
        .containsExactly(GROUP);
    node.pass(each);
    assertThat(node.sentTo(TWO, SnapshotRequest.class))
        .extracting(SnapshotRequest::group)
        .contains(other);
  }

  /// The snapshot may contain its command.
  @Test
  void commands_in_flight_end_as_unknown_when_a_snapshot_is_installed() throws IOException {
    TestNode node = behind();
    CompletableFuture<Outcome<Integer>> outcome = node.submit("was it executed?");
    assertThat(node.sentTo(TWO, PeerMessage.Forward.class)).hasSize(1);
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    new Source(4, 32, "word").answer(node);
    assertThat(outcome).isCompletedWithValue(new Outcome.Unknown<>(Doubt.SKIPPED));
  }

  @Test
  void a_command_that_is_sent_while_a_snapshot_arrives_gets_its_result() throws IOException {
    TestNode node = fetching();
    Source source = new Source(4, 32, "word");
    CompletableFuture<Outcome<Integer>> early = node.submit("before the first block");
    SnapshotRequest next = lastRequest(node.receive(TWO, source.block(0)));
    CompletableFuture<Outcome<Integer>> late = node.submit("after it");
    Content command = node.sentTo(TWO, PeerMessage.Forward.class).getLast().commands().getLast();

    source.answer(node.receive(TWO, source.block(next.offset())));
    List<Entry> entries = List.of(TestNode.entry(4, 33, command));
    node.receive(TWO, new AppendEntries(4, TestNode.id(4, 32), entries, 33));

    assertThat(early).isCompletedWithValue(new Outcome.Unknown<>(Doubt.SKIPPED));
    assertThat(late).isCompletedWithValue(new Outcome.Done<>(2, 33));
  }

  @Test
  void a_command_ends_as_unknown_if_a_later_snapshot_replaces_the_arriving_one()
      throws IOException {
    TestNode node = fetching().receive(TWO, new Source(4, 32, "word").block(0));
    CompletableFuture<Outcome<Integer>> outcome = node.submit("was it executed?");

    node.receive(TWO, new SnapshotUnavailable(GROUP, 32));
    node.receive(TWO, new InstallSnapshot(4, TWO, 30));
    new Source(4, 33, "word", "was it executed?").answer(node);

    assertThat(outcome).isCompletedWithValue(new Outcome.Unknown<>(Doubt.SKIPPED));
  }

  @Test
  void idempotent_commands_are_repeated_in_their_order_after_a_snapshot() throws IOException {
    TestNode node = fetching();
    Source source = new Source(4, 32, "word");
    node.group().submitIdempotent(Bytes.utf8("early"), _ -> {});
    node.run();
    SnapshotRequest next = lastRequest(node.receive(TWO, source.block(0)));
    node.group().submitIdempotent(Bytes.utf8("late"), _ -> {});
    node.run();

    source.answer(node.receive(TWO, source.block(next.offset())));

    assertThat(node.sentTo(TWO, PeerMessage.Forward.class).getLast().commands())
        .extracting(Content.Command::payload)
        .containsExactly(Bytes.utf8("early"), Bytes.utf8("late"));
  }

  /// The command belongs to the state before.
  @Test
  void a_snapshot_is_installed_after_the_command_that_another_thread_executes() throws IOException {
    TestNode node = behind();
    List<Entry> entries = List.of(TestNode.entry(4, 1, note(Notes.LONG)));
    node.receiveInOneRun(TWO, new AppendEntries(4, TestNode.id(0, 0), entries, 1));
    node.receiveInOneRun(TWO, new InstallSnapshot(4, TWO, 30));
    Source source = new Source(4, 32, "these", "are", "here");
    Bytes whole = source.store.blocks(source.snapshot, 0, 1 << 20);
    node.receiveInOneRun(TWO, new SnapshotBlock(GROUP, 32, 0, whole)).endLastWork();
    assertThat(node.status().commitIndex()).isEqualTo(32);
    assertThat(node.group().status().appliedIndex()).isZero();
    node.run();
    assertThat(texts(node)).containsExactly("these", "are", "here");
    assertThat(node.group().status().appliedIndex()).isEqualTo(32);
  }

  @Test
  void a_snapshot_older_than_the_log_is_not_installed() throws IOException {
    TestNode node = behind();
    node.receive(TWO, new InstallSnapshot(4, TWO, 2));
    SnapshotRequest asked = lastRequest(node);
    node.replicate(TWO, 4, note("a"), note("b"), note("c"));
    Source source = new Source(4, 2, "a", "b");
    node.receive(TWO, source.block(asked.offset()));
    source.answer(node);
    assertThat(texts(node)).containsExactly("a", "b", "c");
  }

  /// Its source may have died since, and the file would stay.
  @Test
  void a_fetch_ends_when_the_log_has_caught_up() throws IOException {
    TestNode node = behind();
    node.receive(TWO, new InstallSnapshot(4, TWO, 2));
    node.receive(TWO, new Source(4, 2, "a", "b").block(0));
    assertThat(node.snapshots()).hasSize(1);
    node.replicate(TWO, 4, note("a"), note("b"), note("c"));
    assertThat(node.snapshots()).isEmpty();
  }

  // ---- work in the background runs in parallel

  private static final int SEEDS = 100;

  /// A node whose groups, so many and its own, have a snapshot each; the own one has two.
  private static List<Group<Notes, Integer>> withSnapshots(TestNode node, int others) {
    List<Group<Notes, Integer>> groups = new ArrayList<>();
    for (int i = 1; i <= others; i++) {
      groups.add(node.node().host(GROUP + i, Configuration.of(List.of(SELF)), new Notes()));
    }
    node.asLeader();
    for (Group<Notes, Integer> group : groups) {
      for (int i = 0; i < 10; i++) {
        var _ = group.submit(Bytes.utf8("note"));
        node.run();
      }
      assertThat(group.status().snapshotIndex()).isPositive();
    }
    submit(node, 1, 20);
    assertThat(node.snapshots()).hasSize(2 + others);
    return groups;
  }

  private static TestNode interleaved(long seed) {
    return TestNode.of(1, EVERY_TEN).interleaved(seed).crash();
  }

  @Test
  void dropping_several_groups_deletes_their_snapshots() {
    for (int seed = 0; seed < SEEDS; seed++) {
      TestNode node = interleaved(seed);
      withSnapshots(node, 3);
      for (int i = 1; i <= 3; i++) {
        node.node().drop(GROUP + i);
      }
      node.run();
      assertThat(node.snapshots()).hasSize(2);
      assertThat(texts(node.crash().asLeader())).hasSize(20);
    }
  }

  @Test
  void a_group_is_dropped_while_another_replaces_its_snapshots() {
    for (int seed = 0; seed < SEEDS; seed++) {
      TestNode node = interleaved(seed);
      withSnapshots(node, 2);
      long before = snapshotIndex(node);
      for (int i = 0; i < 10; i++) {
        var _ = node.submitLater(Bytes.utf8("note"));
      }
      node.node().drop(GROUP + 1);
      node.node().drop(GROUP + 2);
      node.run();
      assertThat(snapshotIndex(node)).isGreaterThan(before);
      assertThat(node.snapshots()).hasSize(2);
    }
  }

  @Test
  void dropping_a_group_that_is_not_hosted_deletes_its_snapshots() {
    for (int seed = 0; seed < SEEDS; seed++) {
      TestNode node = interleaved(seed);
      withSnapshots(node, 3);
      node.crash();
      assertThat(node.snapshots()).hasSize(4);
      node.node().unhosted().forEach(node.node()::drop);
      node.run();
      assertThat(node.snapshots()).hasSize(1);
    }
  }

  /// No entry after the snapshot has the time, and the state machine does not store it.
  @Test
  void a_state_machine_is_told_the_time_of_its_snapshot() {
    TestNode node = alone();
    node.pass(Duration.ofSeconds(3));
    submit(node, 1, 40);
    var before = node.group().query(Consistency.SERIALIZABLE, Notes::times);
    node.pass(Duration.ZERO).crash();
    var after = node.group().query(Consistency.SERIALIZABLE, Notes::times);
    node.pass(Duration.ZERO);
    assertThat(((Outcome.Done<List<Long>>) after.join()).result())
        .containsExactly(((Outcome.Done<List<Long>>) before.join()).result().getLast());
  }

  /// A crash may come when that is written down, and before the snapshots are deleted.
  @Test
  void a_restart_deletes_snapshots_of_dropped_groups() {
    TestNode node = alone();
    withSnapshots(node, 2);
    node.node().drop(GROUP + 1);
    node.node().run(node.now().toNanos());
    node.syncWithoutRunning();
    assertThat(node.snapshots()).hasSize(4);
    node.crash();
    assertThat(node.snapshots()).as("one of each group that is left").hasSize(2);
  }

  @Test
  void a_snapshot_in_progress_is_deleted_if_its_group_is_dropped() {
    for (int seed = 0; seed < SEEDS; seed++) {
      TestNode node = interleaved(seed);
      Group<Notes, Integer> group = withSnapshots(node, 1).getFirst();
      for (int i = 0; i < 10; i++) {
        var _ = group.submit(Bytes.utf8("note"));
      }
      node.beginWorks();
      node.node().drop(GROUP + 1);
      node.node().run(node.now().toNanos());
      node.syncWithoutRunning();
      node.node().run(node.now().toNanos());
      node.run();
      assertThat(node.snapshots()).hasSize(2);
      submit(node, 21, 40);
      assertThat(snapshotIndex(node)).as("others take theirs").isGreaterThan(40);
    }
  }

  /// The new snapshot may have the name of an old one.
  @Test
  void a_dropped_group_keeps_its_snapshots_while_another_one_is_written() {
    TestNode node = alone();
    Group<Notes, Integer> group = withSnapshots(node, 1).getFirst();
    for (int i = 0; i < 10; i++) {
      var _ = group.submit(Bytes.utf8("note"));
    }
    node.beginWorks();
    List<String> before = node.snapshots();
    node.node().drop(GROUP + 1);
    assertThat(node.endAllButFirstWork().snapshots()).isEqualTo(before);
    node.run();
    assertThat(node.snapshots()).hasSize(2);
  }

  @Test
  void a_cancelled_snapshot_does_not_delay_others() {
    TestNode node = alone();
    Group<Notes, Integer> group = withSnapshots(node, 1).getFirst();
    long before = snapshotIndex(node);
    node.slow();
    for (int i = 0; i < 10; i++) {
      var _ = group.submit(Bytes.utf8("note"));
    }
    node.run();
    node.syncWithoutRunning();
    var _ = node.submit("being written when the other group takes its snapshot");
    node.node().drop(GROUP + 1);
    node.sync();
    for (int i = 0; i < 10; i++) {
      var _ = node.submit("note");
      node.sync();
    }
    assertThat(snapshotIndex(node)).isGreaterThan(before);
  }

  @Test
  void a_group_that_a_callback_drops_does_not_delay_others() {
    TestNode node = alone();
    List<Group<Notes, Integer>> groups = withSnapshots(node, 2);
    for (int i = 0; i < 10; i++) {
      var _ = groups.getFirst().submit(Bytes.utf8("note"));
    }
    node.beginWorks();
    for (int i = 0; i < 9; i++) {
      var _ = groups.getLast().submit(Bytes.utf8("note"));
    }
    var _ = groups.getLast().submit(Bytes.utf8("last")).thenRun(() -> node.node().drop(GROUP + 2));
    node.node().run(node.now().toNanos());
    node.syncWithoutRunning();
    node.node().run(node.now().toNanos());
    assertThat(node.node().hasDropped(GROUP + 2)).isTrue();
    node.run();
    long before = snapshotIndex(node);
    submit(node, 21, 40);
    assertThat(snapshotIndex(node)).isGreaterThan(before);
  }

  /// Otherwise the log would keep everything since the last snapshot of a quiet group.
  @Test
  void groups_take_turns_even_if_one_of_them_is_always_due() {
    TestNode node = alone();
    Group<Notes, Integer> quiet = withSnapshots(node, 1).getFirst();
    long before = quiet.status().snapshotIndex();
    for (int i = 0; i < 10; i++) {
      var _ = quiet.submit(Bytes.utf8("note"));
    }
    for (int round = 0; round < 10; round++) {
      for (int i = 0; i < 10; i++) {
        var _ = node.submitLater(Bytes.utf8("note"));
      }
      node.node().run(node.now().toNanos());
      node.syncWithoutRunning();
      node.endWorks();
    }
    assertThat(quiet.status().snapshotIndex()).isGreaterThan(before);
  }

  /// Such a command may take minutes, and the log keeps what the others need of it meanwhile.
  @Test
  void a_group_whose_turn_comes_during_a_long_command_does_not_delay_others() {
    TestNode node = alone();
    List<Group<Notes, Integer>> groups = withSnapshots(node, 2);
    Group<Notes, Integer> writing = groups.getFirst();
    Group<Notes, Integer> busy = groups.getLast();
    long before = snapshotIndex(node);
    long busyBefore = busy.status().snapshotIndex();
    submitTen(writing, node);
    submitTen(busy, node); // asks for the next turn
    CompletableFuture<Outcome<Integer>> longCommand = busy.submit(Bytes.utf8(Notes.LONG));
    submitTen(node.group(), node);

    node.endFirstWork();
    node.endLastWork();
    assertThat(snapshotIndex(node)).isGreaterThan(before);
    assertThat(longCommand).isNotDone();

    submitTen(writing, node); // begins the next snapshot
    node.endFirstWork();
    assertThat(longCommand).isDone();
    node.endLastWork();
    assertThat(busy.status().snapshotIndex())
        .as("begins although another group writes")
        .isGreaterThan(busyBefore);
  }

  private static void submitTen(Group<Notes, Integer> group, TestNode node) {
    for (int i = 0; i < 10; i++) {
      var _ = group.submit(Bytes.utf8("note"));
    }
    node.runWithoutWorks();
  }

  /// A member that has begun to fetch the older snapshot can finish.
  @Test
  void a_snapshot_is_deleted_after_its_last_read() {
    for (int seed = 0; seed < SEEDS; seed++) {
      TestNode node = interleaved(seed);
      withSnapshots(node, 0);
      long newest = snapshotIndex(node);
      for (int i = 0; i < 10; i++) {
        var _ = node.submitLater(Bytes.utf8("note"));
      }
      node.beginWorks();
      long previous = newest - 10;
      node.receive(TWO, new SnapshotRequest(GROUP, 1, previous, 0));
      assertThat(node.sentTo(TWO, SnapshotBlock.class)).hasSize(1);
      assertThat(node.snapshots()).hasSize(2);
      assertThat(snapshotIndex(node)).isGreaterThan(newest);
      node.receive(TWO, new SnapshotRequest(GROUP, 1, previous, 1));
      assertThat(node.sentTo(TWO, SnapshotUnavailable.class)).hasSize(1);
    }
  }

  @Test
  void a_fetch_can_restart_while_the_former_file_is_deleted() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      TestNode node = TestNode.of(3, EVERY_TEN).interleaved(seed).crash().asFollowerOf(TWO, 4);
      node.receive(TWO, new InstallSnapshot(4, TWO, 30));
      Source source = new Source(3, 32, "word");
      node.receive(TWO, source.block(0));
      node.receiveInOneRun(
          TWO,
          new SnapshotUnavailable(GROUP, 32),
          new PeerMessage.Protocol(GROUP, new InstallSnapshot(4, TWO, 30)));
      node.receive(TWO, source.block(0));
      source.answer(node);
      assertThat(texts(node)).containsExactly("word");
      assertThat(node.snapshots()).hasSize(1);
    }
  }

  private static Content note(String text) {
    return new Content.Command(new RequestId(new NodeId(9).value(), 1), Bytes.utf8(text));
  }

  /// While there were others, one of them could have replaced it.
  @Test
  void a_long_snapshot_gets_a_copy_when_the_other_members_have_left() {
    TestNode node = TestNode.of(2, EVERY_TEN).asLeader();
    for (int i = 0; i < 10; i++) {
      var _ = node.submit("x".repeat(1 << 20));
      node.acknowledge(TWO);
    }
    assertThat(node.files().list().getLast()).endsWith(".snapshot");
    var _ = node.change(Configuration.of(List.of(SELF)));
    node.acknowledge(TWO);
    assertThat(node.status().configuration().members()).containsExactly(SELF);
    assertThat(node.files().list().getLast()).endsWith(".copy");
  }
}
