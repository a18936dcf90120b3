package io.quorate.runtime;

import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage.AppendAccepted;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.AppendRejected;
import io.quorate.protocol.raft.RaftMessage.HeartbeatReply;
import io.quorate.protocol.raft.RaftMessage.RequestVote;
import io.quorate.protocol.raft.RaftMessage.Vote;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.codec.PeerMessage.Forward;
import io.quorate.runtime.codec.PeerMessage.ForwardRefused;
import io.quorate.runtime.codec.PeerMessage.NodeHealth;
import io.quorate.runtime.codec.PeerMessage.NodeHealth.LogSpace;
import io.quorate.runtime.node.LeaderPlacement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A node with a full disk continues with everything that needs no space, and transfers its
/// leadership to a node with space.
class FullDiskTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();
  private static final NodeHealth FULL = new NodeHealth(0, LogSpace.ENTRIES);

  private static final Content.Command NOTE =
      new Content.Command(new RequestId(99, 1), Bytes.utf8("foo"));

  // One that leads

  @Test
  void a_leader_with_a_full_disk_transfers_to_a_voter_with_space() {
    TestNode leader = TestNode.of(3).asLeader().full(true);
    assertThat(LeaderPlacementTest.asked(leader, TIMEOUT.multipliedBy(3), NodeHealth.DEFAULT))
        .contains(TWO);
  }

  @Test
  void commands_during_the_transfer_wait_for_the_next_leader() {
    TestNode leader = TestNode.of(3).asLeader().full(true);
    CompletableFuture<Outcome<Integer>> outcome = leader.submit("foo");
    assertThat(outcome).isNotDone();
    leader.asFollowerOf(TWO, 2);
    assertThat(leader.sentTo(TWO, Forward.class)).hasSize(1);
  }

  @Test
  void forwarded_commands_during_the_transfer_are_returned() {
    TestNode leader = TestNode.of(3).asLeader().full(true);
    leader.receive(THREE, new Forward(TestNode.GROUP, 1, List.of(NOTE)));
    assertThat(leader.sentTo(THREE, ForwardRefused.class))
        .containsExactly(new ForwardRefused(TestNode.GROUP, List.of(NOTE.id()), false));
  }

  @Test
  void commands_are_refused_because_of_the_full_disk_if_the_transfer_fails() {
    TestNode leader = TestNode.of(3).asLeader().full(true);
    CompletableFuture<Outcome<Integer>> outcome = leader.submit("foo");
    var _ =
        LeaderPlacementTest.asked(leader, NodeOptions.DEFAULT.requestTimeout(), NodeHealth.DEFAULT);
    assertThat(outcome).isCompletedWithValue(new Outcome.Refused<>(Reason.LOG_FULL));
  }

  @Test
  void without_a_voter_with_space_the_leader_stays_and_refuses_commands() {
    TestNode leader = TestNode.of(3).asLeader().full(true);
    assertThat(LeaderPlacementTest.asked(leader, TIMEOUT.multipliedBy(5), FULL)).isEmpty();
    assertThat(leader.status().leads()).isTrue();
    assertThat(leader.submit("foo")).isCompletedWithValue(new Outcome.Refused<>(Reason.LOG_FULL));
  }

  @Test
  void a_command_that_frees_space_is_taken_until_the_reserve_is_exhausted() {
    TestNode leader = TestNode.of(1).asLeader().full(true);
    assertThat(leader.submit("foo")).isCompletedWithValue(new Outcome.Refused<>(Reason.LOG_FULL));
    assertThat(leader.submit(Notes.CLEANUP).getNow(null)).isInstanceOf(Outcome.Done.class);
    assertThat(leader.spent(true).submit(Notes.CLEANUP))
        .isCompletedWithValue(new Outcome.Refused<>(Reason.LOG_FULL));
  }

  @Test
  void a_forwarded_command_that_frees_space_is_taken_although_all_disks_are_full() {
    TestNode leader = TestNode.of(3).asLeader().receive(TWO, FULL).receive(THREE, FULL).full(true);
    Content.Command cleanup = new Content.Command(new RequestId(99, 2), Bytes.utf8(Notes.CLEANUP));
    leader.receive(THREE, new Forward(TestNode.GROUP, 1, List.of(NOTE, cleanup)));
    assertThat(leader.sentTo(THREE, ForwardRefused.class))
        .containsExactly(new ForwardRefused(TestNode.GROUP, List.of(NOTE.id()), true));
  }

  @Test
  void a_leader_refuses_commands_if_a_majority_has_no_space() {
    TestNode leader = TestNode.of(3).asLeader().receive(TWO, FULL);
    CompletableFuture<Outcome<Integer>> taken = leader.submit("foo");
    leader.acknowledge(THREE);
    assertThat(taken).isCompletedWithValue(new Outcome.Done<>(1, 2));
    leader.receive(THREE, FULL);
    assertThat(leader.submit("bar")).isCompletedWithValue(new Outcome.Refused<>(Reason.LOG_FULL));
    leader.receive(THREE, NodeHealth.DEFAULT);
    assertThat(leader.submit("bar")).isNotDone();
  }

  /// They would be taken for lost, and repeated with every heartbeat.
  @Test
  void a_follower_without_space_gets_no_entries() {
    TestNode leader = TestNode.of(3).asLeader().acknowledge(TWO).acknowledge(THREE);
    leader.receive(TWO, new NodeHealth(0, LogSpace.VOTES));
    var _ = leader.submit("foo");
    assertThat(entriesTo(leader, THREE)).isOne();
    assertThat(entriesTo(leader, TWO)).isZero();
    leader
        .receive(TWO, NodeHealth.DEFAULT)
        .pass(NodeOptions.DEFAULT.engineOptions().heartbeatInterval());
    leader.confirm(TWO).receive(TWO, new AppendRejected(1, TestNode.id(1, 2), TestNode.id(1, 1)));
    assertThat(entriesTo(leader, TWO)).isOne();
  }

  private static long entriesTo(TestNode leader, NodeId follower) {
    return leader.raftSentTo(follower, AppendEntries.class).stream()
        .filter(AppendEntries::carriesEntries)
        .count();
  }

  // One that follows

  @Test
  void a_follower_with_a_full_disk_reports_that_and_stores_entries_in_flight() {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 4).full(true);
    follower.replicate(TWO, 4, NOTE);
    assertThat(follower.raftSentTo(TWO, AppendAccepted.class)).hasSize(1);
    assertThat(follower.sentTo(TWO, NodeHealth.class)).containsExactly(FULL);
  }

  @Test
  void a_follower_with_new_space_reports_that_repeatedly() {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 4).full(true);
    follower.replicate(TWO, 4, NOTE).full(false).asFollowerOf(TWO, 4);
    assertThat(follower.sentTo(TWO, NodeHealth.class)).containsExactly(NodeHealth.DEFAULT);
    follower.pass(TIMEOUT.multipliedBy(LeaderPlacement.REPORT_TIMEOUTS)).asFollowerOf(TWO, 4);
    assertThat(follower.sentTo(TWO, NodeHealth.class)).isEmpty();
  }

  @Test
  void a_follower_with_an_exhausted_reserve_still_answers_and_votes() {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 4).spent(true);
    follower.replicate(TWO, 4, NOTE);
    assertThat(follower.sentTo(TWO)).isEmpty();
    assertThat(follower.status().lastIndex()).isZero();
    follower.asFollowerOf(TWO, 4);
    assertThat(follower.raftSentTo(TWO, HeartbeatReply.class)).hasSize(1);
    follower.receive(TWO, new RequestVote(5, TestNode.id(4, 1), true));
    assertThat(follower.raftSentTo(TWO, Vote.class)).containsExactly(new Vote(5, true));
  }

  /// It could not report their outcomes.
  @Test
  void a_follower_with_an_exhausted_reserve_refuses_commands() {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 4).spent(true);
    assertThat(follower.submit("foo")).isCompletedWithValue(new Outcome.Refused<>(Reason.LOG_FULL));
  }

  @Test
  void a_follower_stores_repeated_entries_when_it_has_space() {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 4).spent(true);
    follower.replicate(TWO, 4, NOTE);
    follower
        .spent(false)
        .receive(TWO, new AppendEntries(4, EntryId.NONE, List.of(TestNode.entry(4, 1, NOTE)), 1));
    assertThat(follower.raftSentTo(TWO, AppendAccepted.class)).hasSize(1);
  }

  // All of them, with either engine

  static List<EngineKind> engines() {
    return List.of(new EngineKind.Raft(), new EngineKind.MultiPaxos());
  }

  @ParameterizedTest
  @MethodSource("engines")
  void writes_continue_if_only_the_disk_of_the_leader_is_full(EngineKind engine) {
    Trio trio = new Trio(List.of(engine), 1).pass(TIMEOUT.multipliedBy(3));
    NodeId full = trio.leader(1).orElseThrow();
    trio.fill(full);
    CompletableFuture<Outcome<Integer>> write = submit(trio, full);
    trio.pass(TIMEOUT.multipliedBy(3));
    assertThat(trio.leader(1)).isPresent().isNotEqualTo(Optional.of(full));
    assertThat(write.join()).isInstanceOf(Outcome.Done.class);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_follower_catches_up_after_its_disk_was_full(EngineKind engine) {
    Trio trio = new Trio(List.of(engine), 1).pass(TIMEOUT.multipliedBy(3));
    NodeId leader = trio.leader(1).orElseThrow();
    NodeId full = Trio.NODES.stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    trio.spend(full);
    CompletableFuture<Outcome<Integer>> write = submit(trio, leader);
    trio.pass(TIMEOUT.multipliedBy(5));
    assertThat(write.join()).isInstanceOf(Outcome.Done.class);
    assertThat(trio.leader(1)).hasValue(leader);
    long applied = trio.groups(leader).getFirst().status().appliedIndex();
    assertThat(trio.groups(full).getFirst().status().appliedIndex()).isLessThan(applied);
    trio.free(full);
    trio.pass(TIMEOUT.multipliedBy(2));
    assertThat(trio.groups(full).getFirst().status().appliedIndex()).isEqualTo(applied);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void with_all_disks_full_there_is_a_leader_that_refuses_writes(EngineKind engine) {
    Trio trio = new Trio(List.of(engine), 1).pass(TIMEOUT.multipliedBy(3));
    NodeId leader = trio.leader(1).orElseThrow();
    Trio.NODES.forEach(trio::fill);
    trio.pass(TIMEOUT.multipliedBy(10));
    assertThat(trio.leader(1)).hasValue(leader);
    CompletableFuture<Outcome<Integer>> write = submit(trio, leader);
    trio.pass(Duration.ZERO);
    assertThat(write).isCompletedWithValue(new Outcome.Refused<>(Reason.LOG_FULL));
  }

  /// The others can still elect a leader and hold what is decided.
  @Test
  void a_single_voter_needs_only_space_of_its_own() {
    Trio trio = withQuorums(new Quorums(3, 1));
    NodeId leader = trio.leader(1).orElseThrow();
    Trio.NODES.stream().filter(id -> !id.equals(leader)).forEach(trio::fill);
    trio.pass(TIMEOUT.multipliedBy(2));
    CompletableFuture<Outcome<Integer>> write = submit(trio, leader);
    trio.pass(TIMEOUT);
    assertThat(write.join()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void writes_are_refused_if_a_needed_voter_has_a_full_disk() {
    Trio trio = withQuorums(new Quorums(1, 3));
    NodeId leader = trio.leader(1).orElseThrow();
    trio.fill(Trio.NODES.stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow());
    trio.pass(TIMEOUT.multipliedBy(2));
    CompletableFuture<Outcome<Integer>> write = submit(trio, leader);
    trio.pass(Duration.ZERO);
    assertThat(write).isCompletedWithValue(new Outcome.Refused<>(Reason.LOG_FULL));
  }

  private static Trio withQuorums(Quorums quorums) {
    return new Trio(List.of(new EngineKind.MultiPaxos(quorums)), 1).pass(TIMEOUT.multipliedBy(3));
  }

  @ParameterizedTest
  @MethodSource("engines")
  void the_preferred_node_finally_leads_all_groups(EngineKind engine) {
    Trio trio =
        new Trio(
            List.of(engine), 5, id -> NodeOptions.DEFAULT.withLeaderPriority((int) id.value()));
    trio.pass(TIMEOUT.multipliedBy(30));
    for (int group = 1; group <= 5; group++) {
      assertThat(trio.leader(group)).hasValue(THREE);
    }
  }

  private static CompletableFuture<Outcome<Integer>> submit(Trio trio, NodeId at) {
    return trio.groups(at).getFirst().submit(Bytes.utf8("foo"));
  }
}
