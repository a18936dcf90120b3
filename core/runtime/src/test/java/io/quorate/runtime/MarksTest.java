package io.quorate.runtime;

import static io.quorate.runtime.TestNode.GROUP;
import static io.quorate.runtime.TestNode.SELF;
import static io.quorate.runtime.TestNode.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Mark;
import io.quorate.runtime.codec.PeerMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MarksTest {
  private static final NodeId FOUR = new NodeId(4);

  @Test
  void a_node_passes_on_the_newest_marks_of_its_present_members() {
    TestNode node = TestNode.of(3);
    node.node().recordStart(1, 0);
    var _ = node.node().host(GROUP + 1, Configuration.of(List.of(SELF, FOUR)), new Notes());
    node.pass(Duration.ZERO);
    for (int batches = 0; batches < 2; batches++) {
      Mark mark = new Mark(1, 10, batches);
      node.receive(FOUR, new PeerMessage.Marks(Map.of(FOUR, mark)));
      assertThat(announced(node)).containsEntry(FOUR, mark);
    }

    node.node().drop(GROUP + 1);
    assertThat(announced(node)).containsOnlyKeys(SELF);
  }

  @Test
  void an_ancestry_that_a_full_connection_has_dropped_is_sent_again_once() {
    TestNode node = TestNode.of(1);
    node.node().recordStart(1, 0);
    node.node().startUpgrade();
    node.pass(Duration.ZERO).backlog(TWO).node().connected(TWO);

    node.connect(TWO).pass(Duration.ZERO);
    assertThat(node.sentTo(TWO, PeerMessage.AncestryReport.class)).hasSize(1);
    node.pass(Duration.ZERO);
    assertThat(node.sentTo(TWO, PeerMessage.AncestryReport.class)).isEmpty();
  }

  private static Map<NodeId, Mark> announced(TestNode node) {
    node.receive(TWO, new PeerMessage.Version(PeerMessage.Version.CURRENT, false));
    return node.sentTo(TWO, PeerMessage.Marks.class).getLast().byMember();
  }
}
