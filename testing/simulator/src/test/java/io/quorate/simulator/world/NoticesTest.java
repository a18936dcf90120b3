package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NoticesTest {
  private static final NodeId ONE = NoteGroups.NODES.getFirst();

  @Test
  void an_idle_node_sends_a_notice_without_waiting_for_its_next_heartbeat() {
    NoteGroups nodes = new NoteGroups(List.of(new EngineKind.Raft()), 1);
    List<NodeId> others = NoteGroups.NODES.subList(1, 3);
    List<NodeId> receivers = new ArrayList<>();
    for (NodeId other : others) {
      nodes.groups(other).getFirst().onNotice((_, _) -> receivers.add(other));
    }
    nodes.pass(Duration.ofSeconds(5));
    nodes.groups(ONE).getFirst().tell(Bytes.utf8("news"));
    nodes.pass(Duration.ofMillis(1));
    assertThat(receivers).containsExactlyElementsOf(others);
  }
}
