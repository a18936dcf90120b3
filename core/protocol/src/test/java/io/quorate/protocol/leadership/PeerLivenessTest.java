package io.quorate.protocol.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerLivenessTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);

  private final PeerLiveness liveness =
      new PeerLiveness(SELF, Set.of(OTHER), () -> 0, Duration.ofSeconds(1));

  /// It may have restarted so quickly that its node was not missed.
  @Test
  void a_reconnected_member_may_have_missed_a_message_although_its_node_is_alive() {
    liveness.track(OTHER);
    liveness.quiesce();
    assertThat(liveness.connected(OTHER)).isFalse();
    liveness.disconnected(OTHER, 0);
    assertThat(liveness.connected(OTHER)).isTrue();
  }

  /// Each node sends over a connection of its own. So the last messages of a failed member may
  /// arrive after the leader has lost its connection to that member.
  @Test
  void a_disconnected_member_is_available_when_it_answers_a_newer_heartbeat() {
    liveness.track(OTHER);
    liveness.disconnected(OTHER, 7);
    liveness.heardFrom(OTHER);
    liveness.answered(OTHER, 7);
    assertThat(liveness.isAvailable(OTHER)).isFalse();
    liveness.answered(OTHER, 8);
    assertThat(liveness.isAvailable(OTHER)).isTrue();
  }
}
