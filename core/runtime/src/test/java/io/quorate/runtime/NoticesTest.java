package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NoticesTest {
  private static final NodeId ONE = Trio.NODES.getFirst();

  @Test
  void an_idle_node_sends_a_notice_without_waiting_for_its_next_heartbeat() {
    Trio trio = new Trio(List.of(new EngineKind.Raft()), 1);
    List<NodeId> others = Trio.NODES.subList(1, 3);
    List<NodeId> receivers = new ArrayList<>();
    for (NodeId other : others) {
      trio.dialAgain(ONE, other); // they tell their versions
      trio.groups(other).getFirst().onNotice((_, _) -> receivers.add(other));
    }
    trio.pass(Duration.ofSeconds(5));
    trio.groups(ONE).getFirst().tell(Bytes.utf8("news"));
    trio.pass(Duration.ofMillis(1));
    assertThat(receivers).containsExactlyElementsOf(others);
  }
}
