package io.quorate.runtime;

import static io.quorate.runtime.TestNode.SELF;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.Event.TransferRefused;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.TimeoutNow;
import io.quorate.runtime.Outcome.Doubt;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.codec.PeerMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Changes of the members, and the outcomes that their clients receive.
class MembersTest {
  private static final NodeId FOUR = new NodeId(4);
  private static final NodeId FIVE = new NodeId(5);

  // A change

  @Test
  void a_new_member_counts_from_its_log_entry_on_and_the_change_ends_with_the_commit() {
    TestNode leader = TestNode.of(3).asLeader();
    var change = leader.change(of(1, 2, 3, 4));
    assertThat(leader.node().members()).containsExactly(SELF, TWO, THREE, FOUR);
    assertThat(leader.raftSentTo(FOUR, AppendEntries.class)).isNotEmpty();
    leader.acknowledge(TWO);
    assertThat(change).isNotDone();
    leader.acknowledge(THREE);
    assertThat(change).isCompletedWithValue(new Outcome.Done<>(Optional.empty(), 2));
  }

  @Test
  void a_removed_member_counts_until_its_removal_is_committed() {
    TestNode leader = TestNode.of(3).asLeader();
    var change = leader.change(of(1, 2));
    assertThat(leader.status().configuration()).isEqualTo(of(1, 2));
    assertThat(leader.node().members()).containsExactly(SELF, TWO, THREE);
    leader.acknowledge(TWO);
    assertThat(change).isCompletedWithValue(new Outcome.Done<>(Optional.empty(), 2));
    assertThat(leader.node().members()).containsExactly(SELF, TWO);
  }

  @Test
  void a_joint_change_ends_with_the_final_configuration() {
    TestNode leader = TestNode.of(3).asLeader();
    var change = leader.change(of(1, 4, 5));
    leader.acknowledge(TWO).acknowledge(FOUR);
    assertThat(change).isNotDone();
    assertThat(leader.node().members()).containsExactly(SELF, TWO, THREE, FOUR, FIVE);
    leader.acknowledge(FOUR);
    assertThat(change).isCompletedWithValue(new Outcome.Done<>(Optional.empty(), 3));
    assertThat(leader.node().members()).containsExactly(SELF, FOUR, FIVE);
  }

  @Test
  void a_follower_rejects_a_change_at_once() {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 1);
    assertThat(follower.change(of(1, 2)))
        .isCompletedWithValue(new Outcome.Done<>(Optional.of(ChangeRefused.Reason.NOT_LEADER), 0));
  }

  @Test
  void a_lost_change_is_refused_when_the_next_term_begins() {
    TestNode leader = TestNode.of(3).asLeader();
    var change = leader.change(of(1, 2, 3, 4));
    leader.receive(TWO, new Heartbeat(2, 0, 0));
    assertThat(change).as("it may be in the log of 2").isNotDone();
    leader.receive(
        TWO,
        new AppendEntries(
            2, TestNode.id(1, 1), List.of(TestNode.entry(2, 2, new Content.NoOp(2))), 2));
    assertThat(change).isCompletedWithValue(new Outcome.Refused<>(Reason.LEADER_CHANGED));
    assertThat(leader.status().configuration()).isEqualTo(of(1, 2, 3));
  }

  @Test
  void a_change_without_an_answer_in_time_is_unknown() {
    TestNode leader = TestNode.of(3).asLeader();
    var change = leader.change(of(1, 2, 3, 4));
    leader.pass(NodeOptions.DEFAULT.requestTimeout());
    assertThat(change).isCompletedWithValue(new Outcome.Unknown<>(Doubt.TIMED_OUT));
  }

  @Test
  void a_change_ends_when_the_node_stops() {
    TestNode leader = TestNode.of(3).asLeader();
    var change = leader.change(of(1, 2, 3, 4));
    var transfer = leader.transfer(TWO);
    leader.node().stop();
    assertThat(change).isCompletedWithValue(new Outcome.Unknown<>(Doubt.STOPPED));
    assertThat(transfer).isCompletedWithValue(new Outcome.Unknown<>(Doubt.STOPPED));
  }

  // A question about a change

  @Test
  void a_leader_can_check_a_change_without_making_it() {
    TestNode leader = TestNode.of(3).asLeader();
    assertThat(leader.objectionTo(of(1, 2)))
        .isCompletedWithValue(new Outcome.Done<>(Optional.empty(), 0));
    assertThat(leader.status().configuration()).isEqualTo(of(1, 2, 3));
    leader.receive(TWO, new PeerMessage.ChangeCheckRequest(TestNode.GROUP, 9, of(1, 2), 0, false));
    assertThat(leader.sentTo(TWO, PeerMessage.ChangeCheckResponse.class))
        .containsExactly(new PeerMessage.ChangeCheckResponse(TestNode.GROUP, 9, Optional.empty()));
    var _ = leader.change(of(1, 2));
    assertThat(leader.objectionTo(of(1, 3)))
        .isCompletedWithValue(
            new Outcome.Done<>(Optional.of(ChangeRefused.Reason.CHANGE_UNDER_WAY), 0));
  }

  @Test
  void a_follower_forwards_the_check_of_a_change_to_the_leader() {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 1);
    var objection = follower.objectionTo(of(1, 2));
    var question = follower.sentTo(TWO, PeerMessage.ChangeCheckRequest.class).getFirst();
    assertThat(question.target()).isEqualTo(of(1, 2));
    follower.receive(
        TWO,
        new PeerMessage.ChangeCheckResponse(
            TestNode.GROUP, question.number(), Optional.of(ChangeRefused.Reason.QUORUM_AT_RISK)));
    assertThat(objection)
        .isCompletedWithValue(
            new Outcome.Done<>(Optional.of(ChangeRefused.Reason.QUORUM_AT_RISK), 0));
  }

  @Test
  void a_check_without_a_leader_or_an_answer_is_refused() {
    TestNode node = TestNode.of(3);
    assertThat(node.objectionTo(of(1, 2)))
        .isCompletedWithValue(new Outcome.Refused<>(Reason.NO_LEADER));
    node.asFollowerOf(TWO, 1);
    var objection = node.objectionTo(of(1, 2));
    node.pass(NodeOptions.DEFAULT.engineOptions().electionTimeout());
    assertThat(objection).isCompletedWithValue(new Outcome.Refused<>(Reason.NO_LEADER));
    node.asFollowerOf(TWO, 1);
    var last = node.objectionTo(of(1, 2));
    node.node().stop();
    assertThat(last).isCompletedWithValue(new Outcome.Refused<>(Reason.STOPPED));
  }

  // A transfer

  @Test
  void a_transfer_succeeds_when_the_target_leads() {
    TestNode leader = TestNode.of(3).asLeader();
    var transfer = leader.transfer(TWO);
    assertThat(leader.raftSentTo(TWO, TimeoutNow.class)).hasSize(1);
    assertThat(transfer).isNotDone();
    leader.receive(TWO, new Heartbeat(2, 0, 0));
    assertThat(transfer).isCompletedWithValue(new Outcome.Done<>(Optional.empty(), 0));
  }

  @Test
  void a_transfer_fails_when_another_node_leads() {
    TestNode leader = TestNode.of(3).asLeader();
    var transfer = leader.transfer(TWO);
    leader.receive(THREE, new Heartbeat(2, 0, 0));
    assertThat(transfer).isCompletedWithValue(new Outcome.Refused<>(Reason.LEADER_CHANGED));
  }

  @Test
  void a_leader_rejects_a_transfer_to_a_node_outside_of_the_group() {
    TestNode leader = TestNode.of(3).asLeader();
    assertThat(leader.transfer(FOUR))
        .isCompletedWithValue(
            new Outcome.Done<>(Optional.of(TransferRefused.Reason.NO_OTHER_VOTER), 0));
    var transfer = leader.transfer(THREE);
    Duration heartbeat = NodeOptions.DEFAULT.engineOptions().heartbeatInterval();
    for (int i = 0; i < 10 && !transfer.isDone(); i++) {
      leader.pass(heartbeat).acknowledge(TWO).acknowledge(THREE);
    }
    assertThat(transfer)
        .isCompletedWithValue(new Outcome.Done<>(Optional.of(TransferRefused.Reason.TIMED_OUT), 0));
  }

  // Nodes that join or are removed

  @Test
  void a_node_that_joins_learns_the_members_from_the_log_and_was_not_removed_before() {
    TestNode joining = TestNode.joining();
    assertThat(joining.node().members()).isEmpty();
    joining.replicate(TWO, 1, new Content.NoOp(1), members(2, 3));
    assertThat(joining.node().members()).containsExactly(TWO, THREE);
    assertThat(joining.node().isRemoved()).isFalse();
    joining.replicate(TWO, 1, members(1, 2, 3));
    assertThat(joining.node().members()).containsExactly(SELF, TWO, THREE);
    joining.crash();
    assertThat(joining.node().members()).containsExactly(SELF, TWO, THREE);
  }

  @Test
  void a_member_is_removed_when_that_is_committed() {
    TestNode follower = TestNode.of(3).asFollowerOf(TWO, 1);
    follower.receive(
        TWO,
        new AppendEntries(1, TestNode.id(0, 0), List.of(TestNode.entry(1, 1, members(2, 3))), 0));
    assertThat(follower.node().isRemoved()).isFalse();
    follower.receive(TWO, new Heartbeat(1, 0, 1));
    assertThat(follower.node().isRemoved()).isTrue();
  }

  // The peers that a node accepts

  @Test
  void an_unknown_node_is_rejected_while_a_leader_is_known() {
    TestNode node = TestNode.of(3);
    assertThat(meet(node, FOUR)).isEmpty();
    node.asFollowerOf(TWO, 1);
    assertThat(meet(node, FIVE)).contains("node 5 is not a member of this cluster");
  }

  @Test
  void a_joining_node_accepts_all_peers() {
    TestNode joining = TestNode.joining().asFollowerOf(TWO, 1);
    assertThat(meet(joining, TWO)).isEmpty();
    assertThat(meet(joining, THREE)).isEmpty();
  }

  @Test
  void an_unknown_node_that_leads_is_accepted() {
    TestNode node = TestNode.of(3).asFollowerOf(FOUR, 1);
    assertThat(meet(node, FOUR)).isEmpty();
  }

  @Test
  void new_members_are_accepted_and_removed_ones_rejected() {
    TestNode leader = TestNode.of(3).asLeader();
    var _ = leader.change(of(1, 2, 3, 4));
    assertThat(meet(leader, FOUR)).isEmpty();
    leader.acknowledge(TWO).acknowledge(THREE);
    var _ = leader.change(of(1, 2, 4));
    assertThat(meet(leader, THREE)).as("it has yet to be told").isEmpty();
    leader.acknowledge(TWO).acknowledge(FOUR);
    assertThat(meet(leader, THREE)).contains("node 3 is not a member of this cluster");
  }

  @Test
  void addresses_of_members_survive_a_crash() {
    TestNode node = TestNode.of(3);
    List<HostPort> where = List.of(new HostPort("a.example", 2380), new HostPort("::1", 1, true));
    node.node().locate(FOUR, where);
    node.node().locate(TWO, where);
    node.node().locate(TWO, List.of());
    node.run();
    node.crash();
    assertThat(node.node().addresses()).containsEntry(FOUR, where).containsEntry(TWO, List.of());
  }

  private static Configuration of(long... voters) {
    return Configuration.of(Arrays.stream(voters).mapToObj(NodeId::new).toList());
  }

  private static Content members(long... voters) {
    return new Content.Membership(RequestId.NONE, of(voters));
  }

  /// Why a node is refused, or nothing.
  private static Optional<String> meet(TestNode node, NodeId peer) {
    List<Optional<String>> verdicts = new ArrayList<>();
    node.node().meet(peer, 77, verdicts::add);
    node.run();
    return verdicts.getFirst();
  }
}
