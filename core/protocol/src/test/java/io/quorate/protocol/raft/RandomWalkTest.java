package io.quorate.protocol.raft;

import io.quorate.protocol.walk.Rebuild;
import io.quorate.protocol.walk.Walks;
import org.junit.jupiter.api.Test;

class RandomWalkTest {
  /// Clocks that run by a tenth too fast or too slow.
  private static final ClockDrift DRIFT = new ClockDrift(100);

  @Test
  void leaders_that_hold_leases_read_what_is_committed_although_clocks_drift() {
    Walks.go(() -> RaftWalk.withLeases(DRIFT)).haveReadByLease();
  }

  @Test
  void quiescent_groups_answer_new_requests() {
    Walks.go(RaftWalk::withQuiescence).haveBeenQuiescent();
  }

  /// With leases and quiescence, because the lost disk may have held a lease.
  @Test
  void a_server_with_a_rebuilt_disk_breaks_no_promise() {
    Walks.go(() -> RaftWalk.withLostDisks(Rebuild.Rule.CONFIGURATION_DECIDED, DRIFT)).haveRebuilt();
  }

  @Test
  void rafts_guarantees_hold_under_faults_and_the_group_recovers() {
    Walks.go(RaftWalk::new).haveSeenMuch().haveSeenJointConfigurations();
  }
}
