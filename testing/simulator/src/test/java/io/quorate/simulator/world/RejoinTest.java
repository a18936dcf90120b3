package io.quorate.simulator.world;

import static io.quorate.simulator.world.NoteGroups.UNTIL_HEALED;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.Quorums;
import io.quorate.runtime.EngineKind;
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
    NoteGroups nodes = new NoteGroups(List.of(new EngineKind.MultiPaxos(new Quorums(3, 2))), 1);
    nodes.pass(Duration.ofSeconds(10));
    NodeId leader = nodes.leader(1).orElseThrow();
    NodeId damaged = NoteGroups.others(leader).findFirst().orElseThrow();
    nodes.pace(damaged).pause(UNTIL_HEALED); // the test plays its next process
    NoteGroups.others(damaged).forEach(other -> nodes.process(other).disconnected(damaged));
    nodes.process(leader).connected(damaged);
    nodes.pass(Duration.ZERO);
    nodes.deliverFrom(damaged, new RejoinRequest(1, 5));
    nodes.pass(Duration.ofSeconds(10));
    assertThat(nodes.leader(1)).contains(leader);
  }
}
