package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.SELF;
import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage.WakeRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A replica without a leader wakes a quiescent one, even if its configuration lacks that node.
class WakeRequestsTest {
  private static final Duration TIMEOUT = NodeOptions.DEFAULT.engineOptions().electionTimeout();
  private static final WakeRequest REQUEST = new WakeRequest(GROUP);

  @Test
  void an_empty_replica_asks_after_each_election_timeout() {
    TestNode node = withThreeAsPeer(TestNode.joining());
    for (int i = 0; i < 3; i++) {
      assertThat(node.pass(TIMEOUT.minusMillis(1)).sentTo(THREE)).doesNotContain(REQUEST);
      assertThat(node.pass(Duration.ofMillis(1)).sentTo(THREE)).containsOnlyOnce(REQUEST);
    }
  }

  @Test
  void an_empty_replica_asks_only_when_its_leader_has_become_silent() {
    TestNode node = withThreeAsPeer(TestNode.joining());
    for (int i = 0; i < 4; i++) {
      node.asFollowerOf(THREE, 1).pass(TIMEOUT.dividedBy(2));
      assertThat(node.sentTo(THREE)).doesNotContain(REQUEST);
    }
    assertThat(node.pass(TIMEOUT.multipliedBy(2)).sentTo(THREE)).contains(REQUEST);
  }

  @Test
  void a_voter_asks_the_nodes_that_get_no_pre_vote() {
    TestNode node = withThreeAsPeer(TestNode.of(2)).pass(TIMEOUT);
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

  /// The node knows its peer from another group.
  private static TestNode withThreeAsPeer(TestNode node) {
    var _ = node.node().host(GROUP + 1, Configuration.of(List.of(SELF, THREE)), new Notes());
    return node.pass(Duration.ZERO);
  }
}
