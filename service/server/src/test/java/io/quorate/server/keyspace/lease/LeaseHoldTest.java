package io.quorate.server.keyspace.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.kv.Command;
import io.quorate.kv.state.LeaseHold;
import io.quorate.protocol.NodeId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A lease of 15 seconds that nobody renews, in the target of a move.
class LeaseHoldTest {
  private static final NodeId SELF = new NodeId(1);
  private static final long HOLD = LeaseHold.id(1);

  private final TestReplica replica = new TestReplica(SELF, SELF, List.of(SELF));
  private final RenewalTable renewals = new RenewalTable(replica);
  private final LeaseExpiry expiry = new LeaseExpiry(replica, renewals, 0);

  @BeforeEach
  void holdForSomeMinutes() {
    replica.store.apply(new Command.GrantLease(7, 15));
    replica.store.apply(new Command.GrantLease(HOLD, LeaseHold.SECONDS));
    pass(130);
    assertThat(replica.executed).isEmpty();
  }

  @Test
  void another_revision_ends_the_hold() {
    replica.store.skipRevisions(1);
    assertExpiresAfterItsWholeTime();
  }

  /// A client that waits for the lock of a dead one may write nothing else.
  @Test
  void a_new_lease_ends_the_hold() {
    replica.store.apply(new Command.GrantLease(8, 5));
    assertExpiresAfterItsWholeTime();
  }

  @Test
  void the_hold_can_be_revoked() {
    replica.store.apply(new Command.RevokeLease(HOLD));
    assertExpiresAfterItsWholeTime();
  }

  @Test
  void the_hold_expires() {
    pass(LeaseHold.SECONDS - 130);
    assertExpiresAfterItsWholeTime();
  }

  private void assertExpiresAfterItsWholeTime() {
    pass(15);
    assertThat(replica.store.lease(HOLD)).isEmpty();
    assertThat(replica.store.lease(7)).isPresent();
    pass(1);
    assertThat(replica.store.lease(7)).isEmpty();
  }

  private void pass(long seconds) {
    for (long i = 0; i < seconds; i++) {
      expiry.endOverdue();
      renewals.advance(1000);
    }
  }
}
