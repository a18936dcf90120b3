package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.runtime.codec.PeerMessage.RejoinRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A node that has lost its log asks its leader to rejoin.
class RejoinTest {
  /// The leader has just heard from it. The next ballot would need its promise, which it cannot
  /// give before it has rejoined.
  @Test
  void a_leader_does_not_count_the_rejoining_node_for_a_quorum() {
    Trio trio = new Trio(List.of(new EngineKind.MultiPaxos(new Quorums(3, 2))), 1);
    trio.pass(Duration.ofSeconds(10));
    NodeId leader = trio.leader(1).orElseThrow();
    NodeId damaged =
        Trio.NODES.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    trio.vanish(damaged);
    trio.disconnect(damaged);
    trio.dialAgain(leader, damaged);
    trio.hear(damaged, new RejoinRequest(1, 5));
    trio.pass(Duration.ofSeconds(10));
    assertThat(trio.leader(1)).contains(leader);
  }
}
