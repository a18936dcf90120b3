package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage.RequestPreVote;
import io.quorate.protocol.raft.RaftMessage.RequestVote;
import io.quorate.protocol.raft.RaftMessage.Vote;
import io.quorate.runtime.codec.PeerMessage.WakeRequest;
import java.time.Duration;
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

  private static TestNode withPeers(TestNode node) {
    node.node().connected(TWO);
    node.node().connected(THREE);
    return node.pass(Duration.ZERO);
  }
}
