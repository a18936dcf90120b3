package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage.Heartbeat;
import io.quorate.protocol.raft.RaftMessage.RequestPreVote;
import io.quorate.protocol.raft.RaftMessage.RequestVote;
import io.quorate.protocol.raft.RaftMessage.Vote;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.WakeRequest;
import io.quorate.runtime.version.ClusterVersion;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A replica without a leader wakes a quiescent one, even if its configuration lacks that node.
class WakeRequestsTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();
  private static final WakeRequest REQUEST = new WakeRequest(GROUP);

  @Test
  void an_empty_replica_asks_after_each_election_timeout() {
    TestNode node = withPeers(TestNode.joining());
    for (int i = 0; i < 3; i++) {
      assertThat(node.pass(TIMEOUT.minusMillis(1)).sentTo(THREE)).doesNotContain(REQUEST);
      assertThat(node.pass(Duration.ofMillis(1)).sentTo(THREE)).containsOnlyOnce(REQUEST);
    }
  }

  @Test
  void an_empty_replica_asks_only_when_its_leader_has_become_silent() {
    TestNode node = withPeers(TestNode.joining());
    for (int i = 0; i < 4; i++) {
      node.asFollowerOf(THREE, 1).pass(TIMEOUT.dividedBy(2));
      assertThat(node.sentTo(THREE)).doesNotContain(REQUEST);
    }
    node.pass(TIMEOUT.multipliedBy(2));
    assertThat(node.pass(Duration.ZERO).sentTo(THREE)).contains(REQUEST);
  }

  @Test
  void a_voter_asks_the_nodes_that_get_no_pre_vote() {
    TestNode node = withPeers(TestNode.of(2)).pass(TIMEOUT);
    assertThat(node.sentTo(THREE)).contains(REQUEST);
    assertThat(node.sentTo(TWO)).doesNotContain(REQUEST);
  }

  @Test
  void a_peer_that_connects_is_asked_at_once() {
    TestNode node = TestNode.joining().pass(Duration.ZERO);
    NodeId peer = new NodeId(9);
    node.node().connected(peer);
    assertThat(node.pass(Duration.ZERO).sentTo(peer)).contains(REQUEST);
  }

  @Test
  void a_request_does_not_hasten_the_election_of_a_node_that_has_voted() {
    TestNode node = TestNode.of(3).receive(TWO, new RequestVote(1, new EntryId(0, 0), false));
    assertThat(node.raftSentTo(TWO, Vote.class)).hasSize(1);
    node.receive(new NodeId(9), REQUEST).pass(TIMEOUT.minusMillis(1));
    assertThat(node.raftSentTo(THREE, RequestPreVote.class)).isEmpty();
  }

  @Test
  void a_removed_replica_asks_only_after_a_request() {
    TestNode node = removed(ClusterVersion.LATEST);
    for (int i = 0; i < 3; i++) {
      assertThat(node.pass(TIMEOUT).sentTo(TWO)).doesNotContain(REQUEST);
    }

    assertThat(node.receive(TWO, REQUEST).sentTo(TWO)).containsOnlyOnce(REQUEST);
    assertThat(node.receive(THREE, REQUEST).sentTo(THREE)).as("an echo").doesNotContain(REQUEST);
    assertThat(node.pass(TIMEOUT).sentTo(TWO)).doesNotContain(REQUEST);
  }

  @Test
  void a_removed_replica_asks_a_node_that_sends_it_heartbeats() {
    TestNode node = removed(ClusterVersion.LATEST);
    assertThat(node.receive(TWO, new PeerMessage.NodeHeartbeat()).sentTo(TWO)).contains(REQUEST);
  }

  @Test
  void a_removed_replica_goes_on_asking_while_its_leader_may_be_of_an_earlier_release() {
    TestNode node = removed(ClusterVersion.parse("0.5"));
    assertThat(node.pass(TIMEOUT).sentTo(TWO)).contains(REQUEST);
  }

  @Test
  void a_quiescent_leader_asks_the_members_that_it_has_left_behind() {
    TestNode node = withPeers(TestNode.of(3)).asLeader();
    Duration tick = NodeOptions.DEFAULT.engineOptions().heartbeatInterval();
    int requests = 0;
    for (long round = 0; round < TIMEOUT.multipliedBy(6).dividedBy(tick); round++) {
      requests += Collections.frequency(node.pass(tick).sentTo(THREE), REQUEST);
      assertThat(node.sentTo(TWO)).doesNotContain(REQUEST);
      if (node.raftSentTo(TWO, Heartbeat.class).isEmpty()) {
        node.receive(TWO, new PeerMessage.NodeHeartbeat());
      } else {
        node.confirm(TWO);
      }
      requests += Collections.frequency(node.sentTo(THREE), REQUEST);
      node.receive(THREE, new PeerMessage.NodeHeartbeat()); // of another group
      requests += Collections.frequency(node.sentTo(THREE), REQUEST);
    }
    assertThat(requests).isBetween(3, 6);
  }

  /// A replica that has lost its leader after its removal.
  private static TestNode removed(ClusterVersion version) {
    TestNode node = withPeers(TestNode.of(3));
    assertThat(node.node().followClusterVersion(version)).isEmpty();
    node.replicate(
        TWO, 1, new Content.Membership(RequestId.NONE, Configuration.of(List.of(TWO, THREE))));
    return node.pass(TIMEOUT.multipliedBy(3)).pass(TIMEOUT);
  }

  private static TestNode withPeers(TestNode node) {
    node.node().connected(TWO);
    node.node().connected(THREE);
    return node.pass(Duration.ZERO);
  }
}
