package io.quorate.runtime.rebuild;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.Event.ChangeRefused.Reason;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Write;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.MultiPaxosWrite;
import io.quorate.protocol.multipaxos.Value;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.HardState;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.protocol.raft.RaftWrite;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.UnavailableStateException;
import io.quorate.runtime.codec.Introduction;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.Addresses;
import io.quorate.runtime.codec.PeerMessage.DiskRebuildRequest;
import io.quorate.runtime.codec.PeerMessage.DiskRebuildResponse;
import io.quorate.runtime.codec.PeerMessage.RejoinRequest;
import io.quorate.runtime.codec.PeerMessage.RejoinResponse;
import io.quorate.runtime.codec.PeerMessage.ReplicaSummary;
import io.quorate.runtime.codec.PeerMessage.SnapshotBlock;
import io.quorate.runtime.codec.PeerMessage.SnapshotRequest;
import io.quorate.runtime.codec.PeerMessage.SnapshotUnavailable;
import io.quorate.runtime.codec.PeerMessage.StatePart;
import io.quorate.runtime.codec.PeerMessage.Version;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.CoordinatorRecords;
import io.quorate.runtime.recovery.Damage;
import io.quorate.runtime.recovery.GroupLog;
import io.quorate.runtime.recovery.RebuildGuide;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.recovery.Storage;
import io.quorate.runtime.recovery.TestDisk;
import io.quorate.runtime.recovery.WriteFilter;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.DamagedLogException;
import io.quorate.wal.Identity;
import io.quorate.wal.LogRecord;
import io.quorate.wal.Wal;
import io.quorate.wal.WalOptions;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Node 1 of three finds its disk damaged; the test plays the others.
class DiskRebuildTest {
  private static final long GROUP = 7;
  private static final long OTHER = 8;

  /// The node has dropped it.
  private static final long LEFT = 9;

  private static final long NUMBER = 4711;
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final Configuration MEMBERS = Configuration.of(List.of(SELF, TWO, THREE));
  private static final TransactionId TRANSACTION = new TransactionId(new NodeId(1), 1, 1);
  private static final Identity IDENTITY = new Identity(77, 1, 0xabc);
  private static final WalOptions LOG = new WalOptions(Runnable::run).withSegmentBytes(1 << 20);
  private static final SortedSet<Long> NONE = Collections.emptySortedSet();
  private static final SnapshotHead EMPTY = new SnapshotHead(0, 0, MEMBERS);

  private static final Bytes YET_TO_MAKE = Bytes.utf8("yet to make");

  private record Sent(NodeId to, PeerMessage message) {}

  /// Its whole state is one part, which a question repeats.
  private static final class Text implements StateMachine<Integer> {
    private String text = "";

    @Override
    public Callable<Bytes> part(Bytes question) {
      if (question.equals(YET_TO_MAKE)) {
        throw new UnavailableStateException(new IllegalStateException("a later command makes it"));
      }
      return () -> question.equals(Bytes.utf8(text)) ? question : Bytes.EMPTY;
    }

    @Override
    public Integer apply(long index, Bytes command) {
      return 0;
    }

    @Override
    public View view() {
      return out -> out.write(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public Runnable load(InputStream in) throws IOException {
      String loaded = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return () -> text = loaded;
    }
  }

  private final MemoryDisk disk = new MemoryDisk();
  private final List<Sent> sent = new ArrayList<>();

  private Set<NodeId> unreachable = Set.of();

  /// The engine of the groups, independently of the node's own.
  private EngineKind engine = new EngineKind.Raft();

  private Optional<DiskRebuild> rebuild = Optional.empty();
  private long now;

  /// How many state files the snapshots of the peers need.
  private int stateFiles;

  private Runnable duringBackgroundWork = () -> {};
  private Consumer<Runnable> background = Runnable::run;

  /// For a group that the log contains, too.
  private List<LogRecord> trace = List.of();

  // ---- an older copy

  @Test
  void an_older_copy_is_overwritten_only_when_a_member_has_its_writes() throws IOException {
    beginAsOlderCopy();
    later();
    assertThat(requests()).as("before the comparison").isEmpty();

    compareWith("1 1:a 1:b !");
    assertThat(current().verdict()).containsInstanceOf(CopyVerdict.Surplus.class);
    assertThat(requests()).isEmpty();

    compareWith("1 1:a 2 2:x 2:y !");
    assertThat(requests()).isNotEmpty();
    give(new SnapshotHead(5, 9, MEMBERS), "state");
    assertThat(current().isComplete()).isTrue();
  }

  @Test
  void an_older_copy_is_kept_while_members_run_a_release_that_cannot_compare() throws IOException {
    beginAsOlderCopy();
    taken();
    for (NodeId peer : List.of(TWO, THREE)) {
      current().connected(peer);
      receive(peer, new Version(Version.ANCESTRY - 1, false));
      receive(peer, new PeerMessage.InventoryRequest(1));
    }
    later();
    assertThat(taken())
        .extracting(Sent::message)
        .doesNotHaveAnyElementsOfTypes(
            SnapshotRequest.class,
            PeerMessage.InventoryRequest.class,
            PeerMessage.InventoryResponse.class);
  }

  /// The copy has a write from after its rollback, and the group has let it rejoin.
  private void beginAsOlderCopy() throws IOException {
    writeLog(raftLog());
    Inventory own = TestDisk.copy(1).with(GROUP, MEMBERS, "1 1:a * 2 2:x !").build().inventory();
    DamagedLogException why = new DamagedLogException(disk.path(""), 0, "an older copy");
    begin(new Damage(IDENTITY, Optional.of(why), List.of(), Map.of(), Optional.of(own)));
    receive(TWO, answer(standing(5, 8)));
    receive(THREE, answer(standing(5, 8)));
    decided(GROUP, 9);
  }

  private void compareWith(String logOfPeers) {
    Inventory theirs = TestDisk.current(2).with(GROUP, MEMBERS, logOfPeers).build().inventory();
    receive(TWO, new PeerMessage.InventoryResponse(NUMBER, theirs));
    receive(THREE, new PeerMessage.InventoryResponse(NUMBER, theirs));
    later();
  }

  // ---- a damaged log

  @Test
  void a_node_with_a_damaged_log_only_sends_requests_to_all_peers() throws IOException {
    begin(withDamagedLog(raftLog()));
    run();
    assertThat(taken())
        .containsExactlyInAnyOrder(
            new Sent(TWO, new DiskRebuildRequest(NUMBER)),
            new Sent(THREE, new DiskRebuildRequest(NUMBER)));
    receive(TWO, new PeerMessage.Protocol(GROUP, new RaftMessage.RequestVote(9, id(9, 99))));
    receive(TWO, new PeerMessage.Protocol(GROUP, new RaftMessage.Heartbeat(9, 1, 3)));
    assertThat(taken()).isEmpty();
  }

  /// With many groups an answer is long, and copies would fill a slow connection.
  @Test
  void peers_that_do_not_answer_are_asked_less_and_less_often() throws IOException {
    begin(withDamagedLog(raftLog()));
    for (int i = 0; i < 100; i++) {
      later();
    }
    assertThat(taken()).hasSizeBetween(10, 20);
    current().connected(TWO);
    later();
    assertThat(taken()).contains(new Sent(TWO, new DiskRebuildRequest(NUMBER)));
  }

  /// Otherwise the others would wait for this node with commands that need the part, and this node
  /// for an entry after these.
  @Test
  void a_node_without_a_log_has_no_part_of_a_state() throws IOException {
    begin(withDamagedLog(raftLog()));
    run();
    taken();
    receive(TWO, new Version(Version.CURRENT, false));
    receive(TWO, new PeerMessage.StatePartRequest(GROUP, 5, Bytes.EMPTY));
    assertThat(taken())
        .contains(new Sent(TWO, new StatePart(GROUP, 5, StatePart.NO_STATE, Bytes.EMPTY)));
  }

  /// The other members may miss the part, too.
  @Test
  void a_node_without_a_log_answers_from_its_snapshots() throws IOException {
    SnapshotMetadata facts = new SnapshotMetadata(new SnapshotHead(5, 3, MEMBERS), 0, 0);
    SnapshotStore.open(disk)
        .write(GROUP, 3, facts.encode(), out -> out.write(Bytes.utf8("the part").toArray()));
    begin(withDamagedLog(raftLog()));
    run();
    taken();
    receive(TWO, new PeerMessage.StatePartRequest(GROUP, 5, Bytes.utf8("the part")));
    assertThat(taken())
        .contains(
            new Sent(TWO, new StatePart(GROUP, 5, StatePart.NO_STATE, Bytes.utf8("the part"))));
  }

  /// It will start with these. The other members may have lost the part since they have sent it,
  /// and would give it up.
  @Test
  void a_node_without_a_log_answers_from_the_snapshots_that_it_has_received() throws IOException {
    SnapshotMetadata facts = new SnapshotMetadata(new SnapshotHead(5, 3, MEMBERS), 0, 0);
    SnapshotStore.open(disk)
        .write(GROUP, 3, facts.encode(), out -> out.write(Bytes.utf8("a former part").toArray()));
    begin(withDamagedLog(raftLog()));
    ReplicaSummary other =
        new ReplicaSummary(OTHER, engine.name(), epoch(5), 9, Optional.empty(), MEMBERS);
    receive(TWO, answer(Set.of(), standing(5, 0), other));
    receive(THREE, answer(Set.of(), standing(5, 0), other));
    decided(GROUP, 4);
    later();
    give(new SnapshotHead(5, 4, MEMBERS), "the part");
    assertThat(current().isComplete()).isFalse();
    for (Bytes part : List.of(Bytes.utf8("the part"), Bytes.utf8("a former part"))) {
      assertThat(answerTo(part).content()).isEqualTo(part);
    }
    assertThat(answerTo(Bytes.utf8("another part")).appliedIndex()).isEqualTo(StatePart.NO_STATE);
    assertThat(answerTo(YET_TO_MAKE).appliedIndex()).as("it comes with the log").isZero();
  }

  /// The part may be in what has arrived, and the source can lose it before the rest is here.
  @Test
  void a_node_that_receives_a_snapshot_does_not_lack_a_part_for_good() throws IOException {
    begin(withDamagedLog(raftLog()));
    receive(TWO, answer(standing(5, 0)));
    receive(THREE, answer(standing(5, 0)));
    decided(GROUP, 4);
    later();
    Bytes part = Bytes.utf8("the part");
    assertThat(answerTo(part).appliedIndex()).isEqualTo(StatePart.NO_STATE);
    SnapshotStore theirs = SnapshotStore.open(new MemoryDisk());
    SnapshotMetadata facts = new SnapshotMetadata(new SnapshotHead(5, 4, MEMBERS), 0, 0);
    Snapshot snapshot = theirs.write(GROUP, 4, facts.encode(), out -> out.write(part.toArray()));
    receive(TWO, new SnapshotBlock(GROUP, 4, 0, theirs.blocks(snapshot, 0, 1)));
    assertThat(answerTo(part).appliedIndex()).isZero();
  }

  private StatePart answerTo(Bytes question) {
    receive(TWO, new PeerMessage.StatePartRequest(GROUP, 5, question));
    return taken().stream()
        .map(Sent::message)
        .filter(StatePart.class::isInstance)
        .map(StatePart.class::cast)
        .findAny()
        .orElseThrow();
  }

  /// All members may have given it up since the older one.
  @Test
  void an_older_snapshot_brings_no_part_back() throws IOException {
    SnapshotMetadata older = new SnapshotMetadata(new SnapshotHead(5, 3, MEMBERS), 0, 0);
    SnapshotMetadata newer = new SnapshotMetadata(new SnapshotHead(5, 4, MEMBERS), 0, 0);
    writeSnapshot(OTHER);
    String damaged = snapshots().getFirst();
    SnapshotStore.open(disk)
        .write(GROUP, 3, older.encode(), out -> out.write(Bytes.utf8("the part").toArray()));
    SnapshotStore.open(disk)
        .write(GROUP, 4, newer.encode(), out -> out.write(Bytes.utf8("without it").toArray()));
    writeLog(raftLog());
    flip(damaged, 500);
    begin(((Storage.Damaged) open()).damage());
    run();
    taken();
    receive(TWO, new PeerMessage.StatePartRequest(GROUP, 5, Bytes.utf8("the part")));
    assertThat(taken()).contains(new Sent(TWO, new StatePart(GROUP, 5, 0, Bytes.EMPTY)));
  }

  /// Each answer may need a whole state in memory, and the node starts only after the last one.
  @Test
  void one_question_at_a_time_is_answered_and_none_after_the_rebuild() throws IOException {
    begin(withDamagedLog(raftLog()));
    receive(TWO, answer(standing(5, 0)));
    receive(THREE, answer(standing(5, 0)));
    decided(GROUP, 1);
    later();
    Deque<Runnable> works = new ArrayDeque<>();
    background = works::add;
    receive(TWO, new PeerMessage.StatePartRequest(GROUP, 5, Bytes.EMPTY));
    receive(THREE, new PeerMessage.StatePartRequest(OTHER, 6, Bytes.EMPTY));
    receive(THREE, new PeerMessage.StatePartRequest(GROUP, 7, Bytes.EMPTY));
    assertThat(works).hasSize(1);
    works.remove().run();
    assertThat(works).hasSize(1);
    background = Runnable::run;
    give(new SnapshotHead(5, 1, MEMBERS), "one");
    assertThat(current().isComplete()).isTrue();
    background = works::add;
    works.remove().run();
    assertThat(works).isEmpty();
  }

  /// It gets the part with its log, or asks for it.
  @Test
  void a_node_with_a_damaged_snapshot_does_not_lack_a_part_for_good() throws IOException {
    begin(withDamagedSnapshot());
    run();
    taken();
    receive(TWO, new PeerMessage.StatePartRequest(GROUP, 5, Bytes.utf8("the part")));
    assertThat(taken()).contains(new Sent(TWO, new StatePart(GROUP, 5, 0, Bytes.EMPTY)));
  }

  /// The peer without an answer may be the only one that hosts a group in which this node has voted
  /// for it.
  @Test
  void the_rebuild_waits_until_all_members_have_listed_their_groups() throws IOException {
    begin(withDamagedLog(raftLog()));
    Configuration members = Configuration.of(List.of(SELF, TWO)).withLearners(List.of(THREE));
    receive(TWO, answer(standing(members)));
    later();
    assertThat(rejoinRequests()).isEmpty();
    receive(THREE, answer(standing(members)));
    later();
    assertThat(rejoinRequests()).hasSize(2);
  }

  /// This node may have acknowledged entries to a leader that the others do not know, so their logs
  /// may be shorter.
  @Test
  void no_snapshot_is_fetched_before_the_group_has_committed_without_this_node()
      throws IOException {
    begin(withDamagedLog(raftLog()));
    receive(TWO, answer(standing(5, 40)));
    receive(THREE, answer(standing(6, 38)));
    later();
    assertThat(requests()).isEmpty();
    decided(GROUP, 44);
    later();
    assertThat(requests()).hasSize(1).allMatch(request -> request.atLeast() == 44);
  }

  @Test
  void an_entry_committed_for_a_former_process_does_not_count() throws IOException {
    begin(withDamagedLog(raftLog()));
    receive(TWO, answer(standing(5, 40)));
    receive(THREE, answer(standing(6, 38)));
    receive(TWO, new RejoinResponse(GROUP, NUMBER - 1, 44, Optional.empty()));
    later();
    assertThat(requests()).isEmpty();
  }

  @Test
  void a_group_without_this_node_is_released_and_not_fetched() throws IOException {
    writeSnapshot(GROUP);
    begin(withDamagedLog(raftLog()));
    ClusterVersion latest = ClusterVersion.LATEST;
    assertThat(
            current()
                .objection(
                    new Introduction(
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        Optional.empty(),
                        latest,
                        latest)))
        .isEmpty();
    meet(TWO, 20);
    receive(TWO, answer(standing(5, 40)));
    receive(THREE, answer(standing(6, 38)));
    receive(TWO, new PeerMessage.NotMember(GROUP, NUMBER, new ForgottenLog(6, 5, 44)));
    later();
    assertThat(requests()).isEmpty();
    RecoveredState recovery = ((Storage.Intact) open()).recovery();
    assertThat(recovery.groups()).isEmpty();
    assertThat(recovery.releases().forgotten(GROUP)).contains(new ForgottenLog(7, 5, 44));
    assertThat(snapshots()).isEmpty();
  }

  /// A leader commits an entry for each of them.
  @Test
  void leaders_are_asked_less_and_less_often() throws IOException {
    begin(withDamagedLog(raftLog()));
    receive(TWO, answer(standing(5, 40)));
    receive(THREE, answer(standing(6, 38)));
    taken();
    for (int i = 0; i < 100; i++) {
      later();
    }
    assertThat(rejoinRequests()).hasSizeBetween(8, 20);
  }

  @Test
  void a_rejected_rejoin_request_is_repeated() throws IOException {
    begin(withDamagedLog(raftLog()));
    receive(TWO, answer(standing(5, 40)));
    receive(THREE, answer(standing(6, 38)));
    Reason why = Reason.QUORUM_AT_RISK;
    receive(TWO, new RejoinResponse(GROUP, NUMBER, 0, Optional.of(why)));
    taken();
    later();
    assertThat(rejoinRequests()).hasSize(2);
  }

  /// It would drop the whole frame.
  @Test
  void a_peer_of_an_older_release_gets_no_unknown_requests() throws IOException {
    begin(withDamagedLog(raftLog()));
    current().connected(THREE);
    receive(TWO, answer(standing(5, 40)));
    receive(THREE, answer(standing(6, 38)));
    taken();
    later();
    assertThat(rejoinRequests()).extracting(Sent::to).containsExactly(TWO);
  }

  @Test
  void a_rebuilding_node_sends_its_version() throws IOException {
    begin(withDamagedLog(raftLog()));
    current().connected(TWO);
    receive(THREE, new Version(Version.CURRENT, true));
    assertThat(taken())
        .contains(
            new Sent(TWO, new Version(Version.CURRENT, true)),
            new Sent(THREE, new Version(Version.CURRENT, false)));
  }

  /// As a group that this node was alone in.
  @Test
  void a_group_that_only_the_damaged_log_contains_is_not_forgotten() throws IOException {
    trace = List.of(new RecordCodec().encodeBase(OTHER, EMPTY));
    begin(withDamagedLog(raftLog()));
    receive(TWO, answer(standing(5, 3)));
    receive(THREE, answer(standing(5, 3)));
    decided(GROUP, 4);
    later();
    give(new SnapshotHead(5, 4, MEMBERS), "one");
    assertThat(current().isComplete()).isFalse();
  }

  @Test
  void a_group_that_only_a_fetched_snapshot_lists_is_awaited_until_it_is_dropped()
      throws IOException {
    begin(withDamagedLog(raftLog()));
    current()
        .useGuide(
            new RebuildGuide(
                (_, _) -> new RebuildGuide.Listing(Map.of(), Set.of(OTHER)),
                WriteFilter.ALL_COMMANDS,
                "",
                ""));
    receive(TWO, answer(standing(5, 3)));
    receive(THREE, answer(standing(5, 3)));
    decided(GROUP, 4);
    later();
    give(new SnapshotHead(5, 4, MEMBERS), "one");
    assertThat(current().isComplete()).isFalse();

    receive(TWO, answer(Set.of(OTHER), standing(5, 4)));
    receive(THREE, answer(standing(5, 4)));

    assertThat(current().isComplete()).isTrue();
  }

  @Test
  void peers_send_the_address_of_a_new_member() throws IOException {
    begin(withDamagedLog(raftLog()));
    NodeId added = new NodeId(4);
    List<HostPort> where = List.of(new HostPort("foo", 1));
    receive(TWO, answer(standing(Configuration.of(List.of(SELF, TWO, THREE, added)))));
    receive(TWO, new Addresses(Map.of(SELF, where, added, where, new NodeId(5), where)));
    assertThat(current().addresses()).containsExactly(Map.entry(added, where));
  }

  @Test
  void a_possible_leader_without_a_vote_is_asked_too() throws IOException {
    begin(withDamagedLog(raftLog()));
    Configuration without = Configuration.of(List.of(SELF, TWO));
    ReplicaSummary removed =
        new ReplicaSummary(GROUP, engine.name(), epoch(5), 40, Optional.of(THREE), without);
    receive(TWO, answer(removed));
    later();
    assertThat(rejoinRequests()).isEmpty();
  }

  /// Whether the rest is enough to decide anything the group itself finds out.
  @Test
  void a_peer_that_rebuilds_its_own_disk_need_not_answer_more() throws IOException {
    begin(withDamagedLog(raftLog()));
    receive(TWO, answer(standing(5, 40)));
    later();
    assertThat(rejoinRequests()).isEmpty();
    receive(THREE, DiskRebuildResponse.rebuilding(NUMBER));
    later();
    assertThat(rejoinRequests()).hasSize(2);
  }

  @Test
  void a_rebuilding_node_informs_its_peers() throws IOException {
    begin(withDamagedLog(raftLog()));
    receive(TWO, new DiskRebuildRequest(5));
    assertThat(taken()).contains(new Sent(TWO, DiskRebuildResponse.rebuilding(5)));
  }

  /// What was true then may not be now.
  @Test
  void an_answer_to_a_former_process_is_ignored() throws IOException {
    begin(withDamagedLog(raftLog()));
    receive(TWO, answer(standing(5, 40)));
    receive(
        THREE,
        new DiskRebuildResponse(
            NUMBER - 1, false, false, List.of(standing(5, 40)), Map.of(), NONE));
    later();
    assertThat(rejoinRequests()).isEmpty();
  }

  /// A peer whose disk was wiped does not know what it has forgotten.
  @Test
  void messages_of_a_peer_with_a_replaced_disk_are_ignored() throws IOException {
    begin(withDamagedLog(raftLog()));
    meet(TWO, 20);
    meet(THREE, 31);
    receive(THREE, answer(standing(0, 0)));
    receive(
        TWO,
        new DiskRebuildResponse(
            NUMBER, false, false, List.of(standing(5, 40)), Map.of(THREE, 30L), NONE));
    later();
    assertThat(rejoinRequests()).isEmpty();
  }

  @Test
  void a_peer_with_another_incarnation_than_in_the_damaged_log_is_rejected() throws IOException {
    begin(withDamagedLog(raftLog()));
    meet(TWO, 20);
    current()
        .meet(
            TWO, 21, verdict -> assertThat(verdict.orElseThrow()).contains("another incarnation"));
  }

  @Test
  void with_raft_the_new_log_has_a_vote_in_the_highest_term_and_continues_the_snapshot()
      throws IOException {
    begin(withDamagedLog(raftLog()));
    receive(TWO, answer(standing(5, 3)));
    receive(THREE, answer(standing(6, 2)));
    decided(GROUP, 4);
    later();
    give(new SnapshotHead(5, 4, MEMBERS), "one");
    assertThat(current().isComplete()).isTrue();

    disk.restart();
    Storage.Intact sound = (Storage.Intact) open();
    Engine started = start(sound);
    assertThat(started.status().epoch()).isEqualTo(6);
    assertThat(started.status().lastIndex()).isEqualTo(4);
    assertThat(((RaftWrite) started.checkpoint()).hardState())
        .as("a vote for anybody else would be a second one")
        .contains(new HardState(6, Optional.of(SELF)));
  }

  @Test
  void the_rebuild_waits_for_space_for_the_new_log() throws IOException {
    begin(withDamagedLog(raftLog()));
    receive(TWO, answer(standing(5, 3)));
    receive(THREE, answer(standing(6, 2)));
    decided(GROUP, 4);
    later();
    disk.limit(disk.used() + 10_000);
    give(new SnapshotHead(5, 4, MEMBERS), "one");
    later();
    assertThat(current().isComplete()).isFalse();
    disk.limit(Long.MAX_VALUE);
    now += 5 * NodeOptions.DEFAULT.engineOptions().electionTimeout().toNanos();
    run();
    assertThat(current().isComplete()).isTrue();
    disk.restart();
    assertThat(open()).isInstanceOf(Storage.Intact.class);
  }

  @Test
  void with_multi_paxos_the_new_log_promises_the_highest_ballot_and_continues_the_snapshot()
      throws IOException {
    engine = new EngineKind.MultiPaxos();
    begin(withDamagedLog(paxosLog()));
    receive(TWO, answer(standing(new Engine.Epoch(5, TWO), 3)));
    receive(THREE, answer(standing(new Engine.Epoch(5, THREE), 2)));
    decided(GROUP, 4);
    later();
    give(new SnapshotHead(5, 4, 0, MEMBERS), "one");
    assertThat(current().isComplete()).isTrue();

    disk.restart();
    Engine started = start((Storage.Intact) open());
    assertThat(started.epoch()).isEqualTo(new Engine.Epoch(5, THREE));
    assertThat(started.status().lastIndex()).isEqualTo(4);
  }

  @Test
  void the_new_log_contains_the_incarnations_and_addresses_of_peers() throws IOException {
    begin(withDamagedLog(raftLog()));
    meet(TWO, 20);
    meet(THREE, 30);
    Map<NodeId, Long> known = Map.of(TWO, 20L, THREE, 30L);
    receive(
        TWO, new DiskRebuildResponse(NUMBER, false, false, List.of(standing(5, 0)), known, NONE));
    receive(THREE, answer(standing(5, 0)));
    decided(GROUP, 1);
    later();
    give(new SnapshotHead(5, 1, MEMBERS), "one");
    assertThat(current().isComplete()).isTrue();
    disk.restart();
    assertThat(((Storage.Intact) open()).recovery().incarnations())
        .containsEntry(TWO, 20L)
        .containsEntry(THREE, 30L);
  }

  /// Another thread writes the log, and must not read what messages change.
  @Test
  void messages_that_arrive_while_the_log_is_written_do_not_change_it() throws IOException {
    begin(withDamagedLog(raftLog()));
    receive(TWO, answer(standing(5, 0)));
    receive(THREE, answer(standing(5, 0)));
    decided(GROUP, 1);
    later();
    duringBackgroundWork =
        () -> {
          boolean onlyLogIsMissing = !snapshots().isEmpty();
          if (onlyLogIsMissing) {
            meet(THREE, 30);
          }
        };
    give(new SnapshotHead(5, 1, MEMBERS), "one");
    assertThat(current().isComplete()).isTrue();
    disk.restart();
    assertThat(((Storage.Intact) open()).recovery().incarnations()).containsOnlyKeys(TWO);
  }

  /// Another commit may have had its record where the log is damaged.
  @Test
  void the_new_log_contains_the_readable_commits_and_is_not_complete() throws IOException {
    begin(withDamagedLog(raftLog()));
    receive(TWO, answer(standing(5, 0)));
    receive(THREE, answer(standing(5, 0)));
    decided(GROUP, 1);
    later();
    give(new SnapshotHead(5, 1, MEMBERS), "one");
    assertThat(current().isComplete()).isTrue();
    disk.restart();
    CoordinatorRecords coordinator = ((Storage.Intact) open()).recovery().coordinator();
    assertThat(coordinator.commits()).containsOnlyKeys(TRANSACTION);
    assertThat(coordinator.completeFrom()).isEmpty();
  }

  @Test
  void promises_of_registers_cannot_be_rebuilt() throws IOException {
    begin(withDamagedLog(raftLog()));
    DiskRebuild it = current();
    it.received(
        TWO, frame(new DiskRebuildResponse(NUMBER, false, true, List.of(), Map.of(), NONE)));
    assertThatThrownBy(() -> it.run(now))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("registers")
        .hasMessageContaining("is damaged at byte");
  }

  /// The node repeats its request, and no peer has the snapshot.
  @Test
  void a_group_that_is_dropped_during_the_rebuild_is_skipped() throws IOException {
    begin(withDamagedLog(raftLog()));
    ReplicaSummary other =
        new ReplicaSummary(OTHER, engine.name(), epoch(5), 9, Optional.empty(), MEMBERS);
    receive(TWO, answer(Set.of(), standing(5, 0), other));
    receive(THREE, answer(Set.of(), standing(5, 0), other));
    decided(GROUP, 1);
    later();
    give(new SnapshotHead(5, 1, MEMBERS), "one");
    assertThat(current().isComplete()).as("nobody has decided anything in the other").isFalse();
    receive(TWO, answer(Set.of(OTHER), standing(5, 0)));
    receive(THREE, answer(Set.of(OTHER), standing(5, 0)));
    assertThat(current().isComplete()).isTrue();

    disk.restart();
    assertThat(((Storage.Intact) open()).recovery().dropped()).contains(OTHER);
  }

  @Test
  void a_dropped_group_is_not_rebuilt() throws IOException {
    begin(withDamagedLog(raftLog()));
    ReplicaSummary left =
        new ReplicaSummary(LEFT, engine.name(), epoch(5), 9, Optional.empty(), MEMBERS);
    receive(TWO, answer(Set.of(), standing(5, 0), left));
    receive(THREE, answer(Set.of(), standing(5, 0), left));
    decided(GROUP, 1);
    later();
    give(new SnapshotHead(5, 1, MEMBERS), "one");
    assertThat(current().isComplete()).isTrue();

    disk.restart();
    RecoveredState recovery = ((Storage.Intact) open()).recovery();
    assertThat(recovery.dropped()).containsExactly(LEFT);
    assertThat(recovery.groups()).containsExactly(GROUP);
  }

  @Test
  void registers_do_not_prevent_a_rebuild_with_an_intact_log() throws IOException {
    begin(withDamagedSnapshot());
    receive(
        TWO, new DiskRebuildResponse(NUMBER, false, true, List.of(standing(5, 9)), Map.of(), NONE));
    later();
    give(new SnapshotHead(5, 4, MEMBERS), "one");
    assertThat(current().isComplete()).isTrue();
  }

  /// The others may be former members, and each of them costs as long as it does not answer.
  @Test
  void the_source_of_the_last_snapshot_is_asked_first() throws IOException {
    begin(withDamagedLog(raftLog()));
    ReplicaSummary other =
        new ReplicaSummary(OTHER, engine.name(), epoch(5), 9, Optional.empty(), MEMBERS);
    receive(TWO, answer(Set.of(), standing(5, 0), other));
    receive(THREE, answer(Set.of(), standing(5, 0), other));
    decided(GROUP, 1);
    later();
    receive(TWO, new SnapshotUnavailable(GROUP, 0));
    later();
    give(new SnapshotHead(5, 1, MEMBERS), "one");
    taken();
    decided(OTHER, 1);
    later();
    assertThat(taken()).contains(new Sent(THREE, new SnapshotRequest(OTHER, 1, 0, 0)));
  }

  /// It may be a former member, and never answer.
  @Test
  void nobody_waits_for_a_source_that_is_not_connected() throws IOException {
    begin(withDamagedSnapshot());
    unreachable = Set.of(TWO);
    later();
    later();
    assertThat(taken()).contains(new Sent(THREE, new SnapshotRequest(GROUP, 0, 0, 0)));
  }

  // ---- a damaged snapshot

  /// Otherwise the next start would find nothing in its place, and not know what is missing.
  @Test
  void an_unreadable_snapshot_does_not_replace_a_damaged_one() throws IOException {
    begin(withDamagedSnapshot());
    later();
    List<String> before = snapshots();
    SnapshotStore theirs = SnapshotStore.open(new MemoryDisk());
    Snapshot strange = theirs.write(GROUP, 3, Bytes.utf8("of another version"), _ -> {});
    receive(TWO, new SnapshotBlock(GROUP, 3, 0, theirs.blocks(strange, 0, 1 << 20)));
    assertThat(snapshots()).isEqualTo(before);
  }

  @Test
  void a_damaged_snapshot_is_replaced_from_any_peer_and_the_log_is_kept() throws IOException {
    begin(withDamagedSnapshot());
    later();
    assertThat(requests()).isEqualTo(List.of(new SnapshotRequest(GROUP, 0, 0, 0)));
    give(new SnapshotHead(5, 4, MEMBERS), "one\ntwo");
    assertThat(current().isComplete()).isTrue();

    disk.restart();
    Engine started = start((Storage.Intact) open());
    assertThat(started.status().lastIndex()).as("the entry behind it").isEqualTo(5);
    assertThat(started.checkpoint())
        .isEqualTo(
            new RaftWrite(
                Optional.of(new HardState(5, Optional.of(TWO))), Optional.empty(), List.of()));
  }

  /// The others may have no quorum without this node, and then they take no later snapshot.
  @Test
  void a_damaged_snapshot_is_replaced_by_an_older_one_from_which_the_log_goes_on()
      throws IOException {
    begin(withDamagedSnapshot());
    later();
    give(new SnapshotHead(5, 2, MEMBERS), "one");
    assertThat(current().isComplete()).isTrue();

    disk.restart();
    assertThat(snapshots()).hasSize(1);
    Engine started = start((Storage.Intact) open());
    assertThat(started.status().commitIndex()).isEqualTo(2);
    assertThat(started.status().lastIndex()).as("nothing of the log is lost").isEqualTo(5);
  }

  /// Otherwise the log would have a gap, and the node would forget what it has acknowledged.
  @Test
  void a_snapshot_from_which_the_log_does_not_go_on_replaces_none() throws IOException {
    writeSnapshot(GROUP);
    writeLog(
        new RaftWrite(
            Optional.of(new HardState(5, Optional.of(TWO))),
            Optional.of(new SnapshotHead(5, 2, MEMBERS)),
            List.of(new Entry(5, 3, command(3)), new Entry(5, 4, command(4)))));
    flip(snapshots().getFirst(), 500);
    begin(((Storage.Damaged) open()).damage());
    later();
    assertThat(requests()).isEqualTo(List.of(new SnapshotRequest(GROUP, 2, 0, 0)));
    give(new SnapshotHead(5, 1, MEMBERS), "one");
    assertThat(current().isComplete()).isFalse();
  }

  /// Member 2 does not know that entry 2 has removed it. Its snapshot may have a value that the
  /// others have given up since.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_removed_member_does_not_replace_a_damaged_snapshot(EngineName name) throws IOException {
    Content removal =
        new Content.Membership(RequestId.NONE, Configuration.of(List.of(SELF, THREE)));
    Ballot ballot = new Ballot(5, THREE);
    writeSnapshot(GROUP);
    writeLog(
        name == EngineName.RAFT
            ? new RaftWrite(
                Optional.of(new HardState(5, Optional.of(THREE))),
                Optional.of(EMPTY),
                List.of(
                    new Entry(5, 1, command(1)),
                    new Entry(5, 2, removal),
                    new Entry(5, 3, command(3))))
            : new MultiPaxosWrite(
                List.of(
                    new MultiPaxosRecord.LogStarted(EMPTY, false),
                    new MultiPaxosRecord.AcceptedValues(
                        List.of(
                            new Accepted(1, ballot, new Value(5, command(1))),
                            new Accepted(2, ballot, new Value(5, removal)),
                            new Accepted(3, ballot, new Value(5, command(3))))),
                    new MultiPaxosRecord.Chosen(3, 2, false))));
    flip(snapshots().getFirst(), 500);
    begin(((Storage.Damaged) open()).damage());
    later();
    assertThat(sent).contains(new Sent(TWO, new SnapshotRequest(GROUP, 0, 0, 0)));
    give(new SnapshotHead(5, 1, MEMBERS), "with the value");
    assertThat(current().isComplete()).isFalse();
    assertThat(snapshots()).hasSize(1);
    afterFailedFetch();
    give(new SnapshotHead(5, 1, MEMBERS), "without it");
    assertThat(current().isComplete()).isTrue();
  }

  /// It may have been removed, or added after its last snapshot. Then it takes another one.
  @Test
  void a_peer_that_is_no_member_in_its_snapshot_is_asked_for_a_later_one() throws IOException {
    begin(withDamagedSnapshot());
    later();
    give(new SnapshotHead(5, 6, Configuration.of(List.of(SELF, THREE))), "one");
    assertThat(current().isComplete()).isFalse();
    afterFailedFetch();
    receive(THREE, new SnapshotUnavailable(GROUP, 0));
    later();
    assertThat(sent).contains(new Sent(TWO, new SnapshotRequest(GROUP, 7, 0, 0)));
    give(new SnapshotHead(5, 7, MEMBERS), "two");
    assertThat(current().isComplete()).isTrue();
  }

  private void afterFailedFetch() {
    now += 5 * NodeOptions.DEFAULT.engineOptions().electionTimeout().toNanos();
    later();
  }

  @Test
  void a_snapshot_is_fetched_with_its_state_files() throws IOException {
    begin(withDamagedSnapshot());
    later();
    stateFiles = 2;
    give(new SnapshotHead(5, 4, MEMBERS), "one");
    assertThat(current().isComplete()).isTrue();

    disk.restart();
    RecoveredState recovery = ((Storage.Intact) open()).recovery();
    Snapshot found = recovery.group(GROUP).orElseThrow().snapshot().orElseThrow().stored();
    List<StateFile.Part> files = SnapshotStore.open(disk).files(found);
    assertThat(files).hasSize(2);
    assertThat(files.get(1).file().read(0, 7)).isEqualTo(Bytes.utf8("page 1!"));
  }

  @Test
  void a_damaged_snapshot_of_a_dropped_group_is_ignored() throws IOException {
    writeSnapshot(LEFT);
    writeLog(raftLog());
    flip(snapshots().getFirst(), 500);
    assertThat(open()).isInstanceOf(Storage.Intact.class);
    assertThat(snapshots()).isEmpty();
  }

  @Test
  void a_damaged_snapshot_of_a_group_that_others_have_dropped_is_ignored() throws IOException {
    begin(withDamagedSnapshot());
    ReplicaSummary other =
        new ReplicaSummary(OTHER, engine.name(), epoch(5), 9, Optional.empty(), MEMBERS);
    later();
    nobodyHas(GROUP);
    receive(TWO, answer(Set.of(GROUP), other));
    assertThat(current().isComplete()).as("three may have it").isFalse();
    receive(THREE, answer(Set.of(GROUP), other));
    assertThat(current().isComplete()).isTrue();

    disk.restart();
    assertThat(((Storage.Intact) open()).recovery().dropped()).contains(GROUP);
  }

  @Test
  void the_damage_is_logged_once() throws IOException {
    assertThat(withDamagedSnapshot().toString())
        .containsOnlyOnce(".snapshot")
        .matches("/disk/\\S+ is damaged at byte \\d+: .*");
  }

  @Test
  void without_peers_the_rebuild_fails_with_instructions() throws IOException {
    Damage damage = withDamagedSnapshot();
    disk.restart();
    begin(damage, Set.of(SELF));
    assertThat(current().hasNoPeers()).isTrue();
    assertThat(damage.unrecoverable())
        .hasMessageContaining("is damaged at byte")
        .hasMessageContaining("restore its directory");
  }

  /// Each answer takes so long. Copies of one delay the next, and it seems as if the peer was
  /// silent.
  @ParameterizedTest
  @ValueSource(longs = {1100, 3000, 8000})
  void a_snapshot_arrives_over_slow_connections(long millisPerAnswer) throws IOException {
    begin(withDamagedSnapshot());
    SnapshotStore store = SnapshotStore.open(new MemoryDisk());
    Snapshot snapshot =
        store.write(
            GROUP,
            4,
            new SnapshotMetadata(new SnapshotHead(5, 4, MEMBERS), 0, 0).encode(),
            out -> out.write(new byte[1 << 20]));
    Map<NodeId, SortedMap<Long, SnapshotRequest>> answers = new TreeMap<>();
    Map<NodeId, Long> free = new TreeMap<>();
    for (long millis = 0; !current().isComplete(); millis += 50) {
      assertThat(millis).isLessThan(200_000);
      now = Duration.ofMillis(millis).toNanos();
      run();
      for (Sent each : taken()) {
        if (each.message() instanceof SnapshotRequest request) {
          long at = Math.max(free.getOrDefault(each.to(), 0L), millis) + millisPerAnswer;
          free.put(each.to(), at);
          answers.computeIfAbsent(each.to(), _ -> new TreeMap<>()).put(at, request);
        }
      }
      for (var link : answers.entrySet()) {
        SortedMap<Long, SnapshotRequest> underWay = link.getValue();
        if (!underWay.isEmpty() && underWay.firstKey() <= millis) {
          long offset = underWay.remove(underWay.firstKey()).offset();
          Bytes blocks = store.blocks(snapshot, offset, 1);
          receive(link.getKey(), new SnapshotBlock(GROUP, 4, offset, blocks));
        }
      }
    }
  }

  // ---- the stage

  /// Idle groups would wait for a node that looks like a member.
  private boolean send(NodeId to, Parcel frame) {
    if (unreachable.contains(to)) {
      return false;
    }
    List<PeerMessage> messages = PeerCodec.decode(frame);
    assertThat(messages).noneMatch(PeerMessage::isSentByMember);
    return sent.addAll(messages.stream().map(each -> new Sent(to, each)).toList());
  }

  private static EntryId id(long term, long index) {
    return new EntryId(term, index);
  }

  private static Engine.Epoch epoch(long number) {
    return new Engine.Epoch(number);
  }

  private ReplicaSummary standing(long term, long lastIndex) {
    return standing(epoch(term), lastIndex);
  }

  private ReplicaSummary standing(Engine.Epoch epoch, long lastIndex) {
    return new ReplicaSummary(GROUP, engine.name(), epoch, lastIndex, Optional.empty(), MEMBERS);
  }

  private ReplicaSummary standing(Configuration members) {
    return new ReplicaSummary(GROUP, engine.name(), epoch(5), 40, Optional.empty(), members);
  }

  private static DiskRebuildResponse answer(ReplicaSummary standing) {
    return new DiskRebuildResponse(NUMBER, false, false, List.of(standing), Map.of(), NONE);
  }

  private static DiskRebuildResponse answer(Set<Long> dropped, ReplicaSummary... standings) {
    return new DiskRebuildResponse(
        NUMBER, false, false, List.of(standings), Map.of(), new TreeSet<>(dropped));
  }

  private static Content.Command command(int number) {
    return new Content.Command(new RequestId(1, number), Bytes.utf8("command " + number));
  }

  private static Write raftLog() {
    return new RaftWrite(
        Optional.of(new HardState(5, Optional.of(TWO))),
        Optional.of(EMPTY),
        IntStream.rangeClosed(1, 5).mapToObj(i -> new Entry(5, i, command(i))).toList());
  }

  private static Write paxosLog() {
    Ballot ballot = new Ballot(5, TWO);
    return new MultiPaxosWrite(
        List.of(
            new MultiPaxosRecord.LogStarted(EMPTY, false),
            new MultiPaxosRecord.Promised(ballot),
            new MultiPaxosRecord.AcceptedValues(
                List.of(new Accepted(1, ballot, new Value(5, command(1)))))));
  }

  private void writeLog(Write write) {
    Wal wal = Wal.create(disk, IDENTITY, LOG);
    wal.append(new RecordCodec().encode(GROUP, write));
    RecordCodec codec = new RecordCodec();
    wal.append(
        List.of(
            codec.encodeIncarnation(TWO, 20),
            codec.encodeDropped(LEFT),
            codec.encodeCommitsComplete(1),
            codec.encodeCommitted(TRANSACTION, List.of(TWO))));
    wal.append(trace);
    wal.close();
    disk.restart();
  }

  private Damage withDamagedLog(Write write) throws IOException {
    writeLog(write);
    flip("0000000000000001.wal", 600);
    return ((Storage.Damaged) open()).damage();
  }

  private Damage withDamagedSnapshot() throws IOException {
    writeSnapshot(GROUP);
    writeLog(raftLog());
    flip(snapshots().getFirst(), 500);
    return ((Storage.Damaged) open()).damage();
  }

  private void writeSnapshot(long group) throws IOException {
    SnapshotMetadata facts = new SnapshotMetadata(new SnapshotHead(5, 3, MEMBERS), 0, 0);
    SnapshotStore.open(disk).write(group, 3, facts.encode(), out -> out.write(new byte[1000]));
  }

  private List<String> snapshots() {
    return disk.list().stream().filter(name -> name.endsWith(".snapshot")).toList();
  }

  /// All peers answer that they have no snapshot of this group. Then the node requests their
  /// summaries.
  private void nobodyHas(long group) {
    receive(TWO, new SnapshotUnavailable(group, 0));
    receive(THREE, new SnapshotUnavailable(group, 0));
    later();
    receive(TWO, new SnapshotUnavailable(group, 0));
    receive(THREE, new SnapshotUnavailable(group, 0));
    later();
    assertThat(taken()).contains(new Sent(TWO, new DiskRebuildRequest(NUMBER)));
  }

  private void flip(String file, int at) {
    byte[] content = disk.content(file);
    content[at] ^= 4;
    disk.put(file, content);
  }

  private Storage open() throws IOException {
    return Storage.open(disk, SnapshotStore.open(disk), IDENTITY, LOG, _ -> {});
  }

  private Engine start(Storage.Intact sound) {
    GroupLog log = sound.recovery().group(GROUP).orElseThrow().log();
    return log.start(SELF, engine, NodeOptions.DEFAULT.engineOptions());
  }

  private void begin(Damage damage) throws IOException {
    begin(damage, Set.copyOf(MEMBERS.voters()));
  }

  private void begin(Damage damage, Set<NodeId> peers) throws IOException {
    disk.restart();
    rebuild =
        Optional.of(
            new DiskRebuild(
                SELF,
                NodeOptions.DEFAULT,
                damage,
                peers,
                disk,
                LOG,
                SnapshotStore.open(disk),
                _ -> Optional.of(new Text()),
                this::send,
                new Ports.Background() {
                  @Override
                  public <T> void run(Callable<T> work, Consumer<T> done) {
                    background.accept(() -> {
                      try {
                        duringBackgroundWork.run();
                        done.accept(work.call());
                      } catch (Exception e) {
                        throw new AssertionError(e);
                      }
                    });
                  }
                },
                () -> {},
                NUMBER));
    for (NodeId peer : List.of(TWO, THREE)) {
      current().received(peer, frame(new Version(Version.CURRENT, false)));
    }
  }

  private DiskRebuild current() {
    return rebuild.orElseThrow();
  }

  private void run() {
    var _ = current().run(now);
  }

  /// A heartbeat interval later.
  private void later() {
    run();
    now += NodeOptions.DEFAULT.engineOptions().heartbeatInterval().toNanos();
    run();
  }

  private void meet(NodeId peer, long incarnation) {
    current().meet(peer, incarnation, verdict -> assertThat(verdict).isEmpty());
  }

  private void receive(NodeId from, PeerMessage message) {
    current().received(from, frame(message));
    run();
  }

  /// The leader reports that the group has committed this entry since.
  private void decided(long group, long index) {
    receive(TWO, new RejoinResponse(group, NUMBER, index, Optional.empty()));
  }

  private static Parcel frame(PeerMessage message) {
    PeerCodec codec = new PeerCodec();
    codec.add(message);
    return codec.finish();
  }

  private List<Sent> taken() {
    List<Sent> all = List.copyOf(sent);
    sent.clear();
    return all;
  }

  private List<Sent> rejoinRequests() {
    return taken().stream().filter(each -> each.message() instanceof RejoinRequest).toList();
  }

  private List<SnapshotRequest> requests() {
    return taken().stream()
        .map(Sent::message)
        .filter(SnapshotRequest.class::isInstance)
        .map(SnapshotRequest.class::cast)
        .toList();
  }

  /// Any peer sends this snapshot in blocks.
  private void give(SnapshotHead head, String state) throws IOException {
    MemoryDisk theirs = new MemoryDisk();
    SnapshotStore store = SnapshotStore.open(theirs);
    List<StateFile.Part> files = new ArrayList<>();
    for (int i = 0; i < stateFiles; i++) {
      StateFile file = store.createFile(GROUP);
      file.append(Bytes.utf8("page %d!".formatted(i)).asBuffer());
      files.add(file.sync());
    }
    Snapshot snapshot =
        store.write(
            GROUP,
            head.index(),
            new SnapshotMetadata(head, 0, 0).encode(),
            files,
            out -> out.write(state.getBytes(StandardCharsets.UTF_8)));
    long length = 0;
    while (length < snapshot.totalBytes()) {
      Bytes block = store.blocks(snapshot, length, 1);
      NodeId source =
          sent.reversed().stream()
              .filter(each -> each.message() instanceof SnapshotRequest)
              .findFirst()
              .map(Sent::to)
              .orElse(TWO);
      receive(source, new SnapshotBlock(GROUP, head.index(), length, block));
      length += block.length();
      later();
    }
  }
}
