package io.quorate.runtime;

import static io.quorate.runtime.TestNode.THREE;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.PeerMessage.Incarnations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A peer is identified by the incarnation of its disk. A peer that returns without its disk has
/// forgotten its promises.
class IncarnationTest {
  private static final NodeId FOUR = new NodeId(4);

  /// The type of the record that holds one.
  private static final int PEER_INCARNATION = 4;

  private final List<String> verdicts = new ArrayList<>();

  @Test
  void a_new_peer_is_accepted_when_its_incarnation_is_durable() {
    TestNode node = TestNode.of(3).slow();
    meet(node, TWO, 77);
    assertThat(verdicts).isEmpty();
    node.sync();
    assertThat(verdicts).containsExactly("welcome");
  }

  /// A second connection, for example, before the disk is done with the first.
  @Test
  void a_repeated_request_does_not_accept_a_peer_earlier() {
    TestNode node = TestNode.of(3).slow();
    meet(node, TWO, 77);
    meet(node, TWO, 77);
    assertThat(verdicts).isEmpty();
    node.sync();
    assertThat(verdicts).containsExactly("welcome", "welcome");
  }

  @Test
  void a_known_peer_is_accepted_without_a_write() {
    TestNode node = TestNode.of(3);
    meet(node, TWO, 77);
    int records = node.disk().size();
    meet(node, TWO, 77);
    assertThat(verdicts).containsExactly("welcome", "welcome");
    assertThat(node.disk()).hasSize(records);
  }

  /// A leader whose disk stalls may have only this peer to decide something with.
  @Test
  void a_known_peer_is_accepted_while_the_disk_stalls() {
    TestNode node = TestNode.of(3);
    meet(node, TWO, 77);
    node.slow();
    meet(node, THREE, 78);
    node.pass(NodeOptions.DEFAULT.engineOptions().electionTimeout());
    verdicts.clear();
    meet(node, THREE, 78);
    assertThat(verdicts).as("it is not known durably").isEmpty();
    meet(node, TWO, 77);
    assertThat(verdicts).containsExactly("welcome");
  }

  @Test
  void a_peer_with_a_wiped_disk_is_rejected_under_its_old_id() {
    TestNode node = TestNode.of(3);
    meet(node, TWO, 77);
    meet(node, TWO, 78);
    assertThat(verdicts).hasSize(2);
    assertThat(verdicts.getLast())
        .contains("node 2 was known by another incarnation")
        .contains("must not rejoin under its old id")
        .as("it must not learn how to pass for the node")
        .doesNotContain("4d");
    meet(node, THREE, 78);
    assertThat(verdicts).as("another peer may have any").endsWith("welcome");
  }

  @Test
  void a_second_incarnation_is_rejected_while_the_first_is_being_written() {
    TestNode node = TestNode.of(3).slow();
    meet(node, TWO, 77);
    meet(node, TWO, 78);
    assertThat(verdicts).hasSize(1);
    assertThat(verdicts.getFirst()).contains("wiped");
  }

  @Test
  void incarnations_survive_a_crash() {
    TestNode node = TestNode.of(3);
    meet(node, TWO, 77);
    node.crash();
    meet(node, TWO, 78);
    meet(node, TWO, 77);
    assertThat(verdicts).hasSize(3);
    assertThat(verdicts.get(1)).contains("wiped");
    assertThat(verdicts.get(2)).isEqualTo("welcome");
  }

  /// No peer was informed yet.
  @Test
  void an_incarnation_that_was_not_durable_does_not_survive_a_crash() {
    TestNode node = TestNode.of(3).slow();
    meet(node, TWO, 77);
    node.crash();
    meet(node, TWO, 78);
    node.sync();
    assertThat(verdicts).containsExactly("welcome");
  }

  /// A node that uses the id of a future member does not prevent that member from joining.
  @Test
  void only_incarnations_of_members_are_stored() {
    TestNode node = TestNode.of(3);
    meet(node, FOUR, 77);
    meet(node, FOUR, 78);
    node.crash();
    meet(node, FOUR, 79);
    assertThat(verdicts).containsExactly("welcome", "welcome", "welcome");
    assertThat(node.disk()).noneMatch(record -> record.type() == PEER_INCARNATION);

    node.asLeader();
    var _ = node.change(Configuration.of(List.of(node.node().self, TWO, THREE, FOUR)));
    meet(node, FOUR, 80);
    assertThat(verdicts.getLast()).as("from now on it counts").contains("another incarnation");
    node.crash();
    meet(node, FOUR, 79);
    assertThat(verdicts).endsWith("welcome");
  }

  /// So a node detects the lost disk of a member even if it has never met that member before.
  @Test
  void incarnations_that_a_peer_reports_are_adopted() {
    TestNode node = TestNode.of(3);
    node.receive(TWO, new Incarnations(Map.of(THREE, 77L, FOUR, 7L)));
    node.run();
    node.crash();
    meet(node, THREE, 78);
    assertThat(verdicts.getLast()).contains("wiped");
    node.receive(TWO, new Incarnations(Map.of(THREE, 78L)));
    meet(node, THREE, 77);
    assertThat(verdicts).as("it sticks to what it knew first").endsWith("welcome");
  }

  @Test
  void new_incarnations_are_sent_to_peers_that_understand_them() {
    TestNode node = TestNode.of(3);
    node.connect(TWO);
    meet(node, THREE, 77);
    node.receive(TWO, new PeerMessage.DiskRebuildRequest(1));
    assertThat(node.sentTo(TWO, Incarnations.class)).isEmpty();
    node.receive(TWO, new PeerMessage.Version(1, false));
    node.receive(TWO, new PeerMessage.DiskRebuildRequest(2));
    assertThat(node.sentTo(TWO, Incarnations.class))
        .containsExactly(new Incarnations(Map.of(THREE, 77L)));
  }

  private void meet(TestNode node, NodeId peer, long incarnation) {
    node.node().meet(peer, incarnation, refusal -> verdicts.add(refusal.orElse("welcome")));
    node.run();
  }
}
