package io.quorate.server.keyspace.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LeaseHandoverTest {
  private static final NodeId SELF = new NodeId(1);

  private final TestReplica replica = new TestReplica(SELF, SELF, List.of(SELF, new NodeId(2)));
  private final LeaseHandover handover = new LeaseHandover(replica);

  private static LeaseNotice.Known part(long takeover, int part, int parts) {
    return new LeaseNotice.Known(takeover, false, 5000, 3, part, parts, Map.of(7L + part, 4000L));
  }

  @Test
  void it_counts_only_with_all_parts_and_for_the_next_takeover() {
    handover.receive(part(3, 0, 2));
    handover.receive(part(2, 1, 2));
    assertThat(handover.renewalsBefore(4)).isEmpty();

    handover.receive(part(3, 1, 2));
    assertThat(handover.renewalsBefore(4)).hasSize(2);
    assertThat(handover.renewalsBefore(5)).as("leader 4 may have renewed leases").isEmpty();
  }

  @Test
  void an_abandoned_takeover_passes_it_on_even_if_it_arrives_later() {
    handover.passOn(4);
    handover.receive(part(3, 0, 1));

    assertThat(replica.sent).containsExactly(new LeaseNotice.Handover(part(4, 0, 1)));
    assertThat(handover.renewalsBefore(5)).hasSize(1);
  }
}
