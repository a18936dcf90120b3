package io.quorate.runtime;

import static io.quorate.runtime.TestNode.SELF;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.HeartbeatReply;
import io.quorate.protocol.raft.RaftMessage.RequestVote;
import io.quorate.protocol.raft.RaftMessage.TimeoutNow;
import io.quorate.protocol.raft.RaftMessage.Vote;
import io.quorate.runtime.codec.Mark;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.NodeHealth;
import io.quorate.runtime.codec.PeerMessage.NodeHealth.LogSpace;
import io.quorate.runtime.peer.Fitness;
import io.quorate.runtime.peer.LeaderPlacement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Leadership moves to the voter with the highest priority (Raft thesis §3.10), and not back and
/// forth.
class LeaderPlacementTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();
  private static final Duration INTERVAL = NodeOptions.DEFAULT.engineOptions().heartbeatInterval();
  private static final Duration PATIENCE = TIMEOUT.multipliedBy(LeaderPlacement.HEALTHIER_TIMEOUTS);
  private static final Duration REST = TIMEOUT.multipliedBy(LeaderPlacement.RETRY_TIMEOUTS);
  private static final Duration WARM_UP = TIMEOUT.multipliedBy(LeaderPlacement.WARM_UP_TIMEOUTS);
  private static final NodeHealth PREFERRED = new NodeHealth(5, LogSpace.COMMANDS);

  @Test
  void a_leader_transfers_to_a_preferred_voter_after_a_while() {
    TestNode leader = TestNode.of(3).asLeader();
    assertThat(asked(leader, PATIENCE, PREFERRED)).isEmpty();
    assertThat(asked(leader, TIMEOUT.multipliedBy(2), PREFERRED)).contains(TWO);
  }

  @Test
  void a_leader_does_not_transfer_to_a_voter_of_equal_priority() {
    TestNode leader = TestNode.of(3, NodeOptions.DEFAULT.withLeaderPriority(5)).asLeader();
    assertThat(asked(leader, PATIENCE.multipliedBy(2), PREFERRED)).isEmpty();
  }

  @Test
  void a_leader_does_not_transfer_to_a_voter_that_is_behind() {
    TestNode leader = TestNode.of(3).asLeader();
    var _ = leader.submit("foo");
    leader.acknowledge(THREE);
    assertThat(asked(leader, PATIENCE.multipliedBy(2), PREFERRED)).isEmpty();
    leader.acknowledge(TWO);
    assertThat(asked(leader, TIMEOUT.multipliedBy(2), PREFERRED)).contains(TWO);
  }

  @Test
  void a_leader_does_not_transfer_to_a_voter_with_a_full_disk() {
    TestNode leader = TestNode.of(3).asLeader();
    assertThat(asked(leader, PATIENCE.multipliedBy(2), new NodeHealth(5, LogSpace.ENTRIES)))
        .isEmpty();
  }

  @Test
  void a_report_that_is_not_repeated_expires() {
    TestNode leader = TestNode.of(3).asLeader().receive(TWO, PREFERRED);
    assertThat(asked(leader, PATIENCE.multipliedBy(2), NodeHealth.DEFAULT)).isEmpty();
  }

  /// It may not come to lead, or not for long.
  @Test
  void a_failed_transfer_is_not_repeated_soon() {
    TestNode leader = TestNode.of(3).asLeader();
    assertThat(asked(leader, PATIENCE.plus(TIMEOUT), PREFERRED)).contains(TWO);
    var _ = asked(leader, TIMEOUT, PREFERRED); // what was begun goes on until it is given up
    assertThat(leader.status().leads()).isTrue();
    assertThat(asked(leader, REST.minus(TIMEOUT.multipliedBy(3)), PREFERRED)).isEmpty();
    assertThat(asked(leader, TIMEOUT.multipliedBy(4), PREFERRED)).contains(TWO);
  }

  @Test
  void a_former_leader_does_not_get_the_leadership_back_at_once() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4).receive(TWO, PREFERRED);
    node.asFollowerOf(THREE, 5).asLeader();
    assertThat(asked(node, PATIENCE.multipliedBy(2), PREFERRED)).isEmpty();
    assertThat(asked(node, REST, PREFERRED)).contains(TWO);
  }

  @Test
  void a_node_sends_its_priority_with_other_messages() {
    TestNode node = TestNode.of(3, NodeOptions.DEFAULT.withLeaderPriority(5)).asLeader();
    node.pass(TIMEOUT);
    assertThat(node.sentTo(TWO, NodeHealth.class)).containsExactly(PREFERRED);
    node.pass(INTERVAL);
    assertThat(node.sentTo(TWO)).isNotEmpty();
    assertThat(node.sentTo(TWO, NodeHealth.class)).as("again, so soon").isEmpty();
  }

  @Test
  void a_node_without_a_priority_sends_none() {
    TestNode node = TestNode.of(3).asFollowerOf(TWO, 4);
    assertThat(node.sentTo(TWO)).isNotEmpty();
    assertThat(node.sentTo(TWO, NodeHealth.class)).isEmpty();
  }

  @Test
  void a_priority_outside_of_the_range_is_rejected() {
    assertThatThrownBy(() -> NodeOptions.DEFAULT.withLeaderPriority(101))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("leaderPriority must be from 0 to 100: 101");
  }

  @Test
  void a_preferred_voter_that_has_restarted_gets_the_leadership_after_its_warm_up() {
    TestNode leader = restart(leaderSince(WARM_UP), TWO);
    assertThat(asked(leader, WARM_UP.minus(TIMEOUT), PREFERRED)).isEmpty();
    assertThat(asked(leader, TIMEOUT.multipliedBy(3), PREFERRED)).contains(TWO);
  }

  @Test
  void a_leader_that_is_warming_up_itself_does_not_wait_for_a_warm_up() {
    TestNode leader = restart(leaderSince(TIMEOUT), TWO);
    assertThat(asked(leader, PATIENCE.multipliedBy(2), PREFERRED)).contains(TWO);
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  void a_leader_that_stops_hands_over_to_the_voter_that_restarted_first(long first) {
    TestNode leader = restart(leaderSince(WARM_UP), new NodeId(first));
    var _ = asked(leader, TIMEOUT, NodeHealth.DEFAULT);
    var _ = restart(leader, new NodeId(5 - first)).node().handOver();
    assertThat(asked(leader, INTERVAL, NodeHealth.DEFAULT)).containsOnly(new NodeId(first));
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  void a_leader_with_a_full_disk_prefers_a_warm_voter(long restarted) {
    TestNode leader = restart(leaderSince(WARM_UP), new NodeId(restarted)).full(true);
    assertThat(asked(leader, TIMEOUT.multipliedBy(3), NodeHealth.DEFAULT))
        .startsWith(new NodeId(5 - restarted));
  }

  @Test
  void a_leader_with_a_full_disk_does_not_wait_for_a_warm_up() {
    TestNode leader = restart(restart(leaderSince(WARM_UP), TWO), THREE).full(true);
    assertThat(asked(leader, TIMEOUT.multipliedBy(3), NodeHealth.DEFAULT)).isNotEmpty();
  }

  @Test
  void leaderships_are_not_spread_to_a_voter_that_has_just_started() {
    TestNode leader = leaderSince(WARM_UP);
    assertThat(restart(leader, TWO).group().transferToLessBusy(Map.of(SELF, 2))).contains(THREE);
    assertThat(asked(leader, INTERVAL, NodeHealth.DEFAULT)).containsOnly(THREE);
  }

  @Test
  void a_voter_that_is_warming_up_gets_votes() {
    TestNode node = TestNode.of(3);
    node.node().recordStart(1, 0);
    restart(node.pass(WARM_UP), TWO).receive(TWO, new RequestVote(1, TestNode.id(0, 0)));
    assertThat(node.raftSentTo(TWO, Vote.class)).containsExactly(new Vote(1, true));
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  void an_impaired_leader_transfers_to_the_fit_voter(long fit) {
    TestNode leader = leaderSince(TIMEOUT);
    leader.node().useFitness((_, member) -> member.value() == fit ? Fitness.FIT : Fitness.IMPAIRED);
    leader.node().evacuate();
    assertThat(asked(leader, INTERVAL, NodeHealth.DEFAULT)).containsOnly(new NodeId(fit));
  }

  @Test
  void an_impaired_leader_stays_if_no_voter_is_fitter() {
    TestNode leader = leaderSince(TIMEOUT);
    leader.node().useFitness((_, _) -> Fitness.IMPAIRED);
    leader.node().evacuate();
    assertThat(asked(leader, TIMEOUT, NodeHealth.DEFAULT)).isEmpty();
  }

  @Test
  void a_preferred_voter_gets_no_leadership_while_it_recovers() {
    TestNode leader = TestNode.of(3).asLeader();
    leader.node().useFitness((_, member) -> member.equals(TWO) ? Fitness.RECOVERING : Fitness.FIT);
    assertThat(asked(leader, PATIENCE.multipliedBy(2), PREFERRED)).isEmpty();
  }

  /// A leader that exchanges marks, and whose followers have all entries.
  private static TestNode leaderSince(Duration time) {
    TestNode leader = TestNode.of(3);
    leader.node().recordStart(1, 0);
    leader.asLeader().acknowledge(THREE);
    for (NodeId peer : List.of(TWO, THREE)) {
      leader.receive(peer, new PeerMessage.Marks(Map.of(peer, new Mark(1, 10, 0))));
    }
    assertThat(asked(leader, time, NodeHealth.DEFAULT)).isEmpty();
    return leader;
  }

  private static TestNode restart(TestNode node, NodeId peer) {
    return node.receive(peer, new PeerMessage.Marks(Map.of(peer, new Mark(2, 20, 0))));
  }

  /// Lets time pass while the others answer the leader and node 2 reports its state. Returns the
  /// target of a transfer.
  static List<NodeId> asked(TestNode leader, Duration time, NodeHealth fitness) {
    List<NodeId> asked = new ArrayList<>();
    for (Duration passed = Duration.ZERO;
        passed.compareTo(time) < 0;
        passed = passed.plus(INTERVAL)) {
      leader.pass(INTERVAL);
      note(leader, asked);
      long epoch = leader.status().epoch();
      long round =
          leader.raftSentTo(TWO, Heartbeat.class).stream()
              .mapToLong(Heartbeat::round)
              .max()
              .orElse(0);
      leader.receive(THREE, new HeartbeatReply(epoch, round));
      note(leader, asked);
      leader.receive(TWO, new HeartbeatReply(epoch, round));
      note(leader, asked);
      if (!fitness.isDefault()) {
        leader.receive(TWO, fitness);
        note(leader, asked);
      }
    }
    return asked;
  }

  private static void note(TestNode leader, List<NodeId> asked) {
    for (NodeId each : List.of(TWO, THREE)) {
      if (!leader.raftSentTo(each, TimeoutNow.class).isEmpty()) {
        asked.add(each);
      }
    }
  }
}
