package io.quorate.runtime;

import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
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
import io.quorate.runtime.peer.LeaderPlacement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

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
    List<NodeHealth> later = new ArrayList<>();
    for (int half = 1; half < 2 * LeaderPlacement.REPORT_TIMEOUTS; half++) {
      follower.pass(TIMEOUT.dividedBy(2)).asFollowerOf(TWO, 4);
      later.addAll(follower.sentTo(TWO, NodeHealth.class));
    }
    assertThat(later).containsOnly(NodeHealth.DEFAULT).hasSize(LeaderPlacement.REPORT_TIMEOUTS - 1);
    follower.pass(TIMEOUT.dividedBy(2)).asFollowerOf(TWO, 4);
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
}
