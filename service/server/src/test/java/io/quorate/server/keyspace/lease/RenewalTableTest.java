package io.quorate.server.keyspace.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RenewalTableTest {
  private static final NodeId LEADER = new NodeId(1);

  private static final NodeId SELF = new NodeId(2);

  private final TestReplica follower = new TestReplica(SELF, LEADER, List.of(LEADER, SELF));
  private final RenewalTable renewals = new RenewalTable(follower);

  private void store(long epoch, long round, boolean whole, long committed) {
    renewals.store(
        LEADER,
        new LeaseNotice.Renewed(epoch, 3, round, 5000, whole, committed, 0, 1, Map.of(7L, 4000L)));
  }

  @Test
  void a_member_asks_for_all_renewals_until_it_has_them() {
    store(2, 1, false, 9);
    store(2, 2, true, 9);
    assertThat(follower.sent)
        .containsExactly(new LeaseNotice.Stored(3, 1, true), new LeaseNotice.Stored(3, 2, false));
    assertThat(renewals.isForgetful()).isFalse();
  }

  /// It would send them in each round, since their receiver still cannot rely on them.
  @Test
  void a_leader_of_the_first_release_with_leases_is_not_asked_for_all_renewals() {
    store(LeaseNotice.UNKNOWN, 1, true, LeaseNotice.UNKNOWN);
    assertThat(follower.sent).containsExactly(new LeaseNotice.Stored(3, 1, false));
    assertThat(renewals.isForgetful()).isTrue();
  }
}
