package io.quorate.server.keyspace.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.kv.Command;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaseLeaderTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);

  private final TestReplica replica = new TestReplica(SELF, SELF, List.of(SELF));
  private final LeaseLeader leader =
      new LeaseLeader(replica, new RenewalTable(replica), 0, () -> 0);
  private long now;

  /// There may always be another command that takes long.
  @Test
  void it_knows_that_a_lease_has_ended_when_it_has_applied_what_was_committed_before() {
    List<LeaseTime> answers = new ArrayList<>();
    replica.committed = 10;
    leader.ask(SELF, new LeaseNotice.Question(1, true, List.of(7L)), answers::addAll);
    replica.committed = 11;
    leader.tick();
    assertThat(answers).isEmpty();
    replica.applied = 10;
    leader.tick();
    assertThat(answers).containsExactly(new LeaseTime(7, 0, 0));
  }

  /// What is sent again while it is under way on a slow connection delays itself and all others.
  @Test
  void it_repeats_renewals_that_nobody_acknowledges_after_longer_and_longer_pauses() {
    assertThat(messagesWithin(Duration.ofSeconds(10), 1)).isEqualTo(6);
  }

  /// On a connection of 1 MB/s, those of many leases take seconds.
  @Test
  void it_gives_the_renewals_of_many_leases_more_time() {
    assertThat(messagesWithin(Duration.ofSeconds(3), 200_000)).isEqualTo(10);
  }

  /// Of a leader whose only other member does not answer.
  private long messagesWithin(Duration time, int leases) {
    TestReplica cutOff = new TestReplica(SELF, SELF, List.of(SELF, OTHER));
    RenewalTable renewals = new RenewalTable(cutOff);
    for (int lease = 1; lease <= leases; lease++) {
      cutOff.store.apply(new Command.GrantLease(lease, 60));
      renewals.renew(lease);
    }
    LeaseLeader waiting = new LeaseLeader(cutOff, renewals, 0, () -> now);
    for (long end = now + time.toNanos(); now < end; now += Duration.ofMillis(100).toNanos()) {
      waiting.tick();
    }
    return cutOff.sent.size();
  }
}
