package io.quorate.server.members.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Placement;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupDriverTest {
  @Test
  void a_group_rests_when_it_has_exactly_its_placed_members() {
    List<NodeId> placed = List.of(new NodeId(1));
    List<NodeId> other = List.of(new NodeId(2));
    Placement placement = Placement.of(1, placed).settledAt(7);
    Configuration reached = Configuration.of(placed);

    assertThat(GroupDriver.isAtRest(placement, reached)).isTrue();
    assertThat(GroupDriver.isAtRest(placement, reached.withLearners(other))).isFalse();
    assertThat(GroupDriver.isAtRest(placement, Configuration.of(other))).isFalse();
    assertThat(GroupDriver.isAtRest(placement.movedTo(placed, placed), reached)).isFalse();
  }
}
