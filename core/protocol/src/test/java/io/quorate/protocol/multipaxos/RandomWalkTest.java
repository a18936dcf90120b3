package io.quorate.protocol.multipaxos;

import io.quorate.protocol.walk.Rebuild;
import io.quorate.protocol.walk.Walks;
import org.junit.jupiter.api.Test;

class RandomWalkTest {
  @Test
  void quiescent_groups_answer_new_requests() {
    Walks.go(PaxosWalk::withQuiescence).haveBeenQuiescent();
  }

  @Test
  void a_node_with_a_rebuilt_disk_breaks_no_promise() {
    Walks.go(() -> PaxosWalk.withLostDisks(Rebuild.Rule.CONFIGURATION_DECIDED)).haveRebuilt();
  }

  @Test
  void a_node_with_a_rebuilt_disk_breaks_no_promise_with_flexible_quorums() {
    Walks.go(() -> PaxosWalk.withFlexibleQuorumsAndLostDisks(Rebuild.Rule.CONFIGURATION_DECIDED))
        .haveRebuilt();
  }

  @Test
  void with_flexible_quorums_a_majority_is_not_enough_for_a_disk_rebuild() {
    Walks.findWhatIsWrongWith(
        () -> PaxosWalk.withFlexibleQuorumsAndLostDisks(Rebuild.Rule.VOTERS_ASKED));
  }

  @Test
  void only_one_value_is_chosen_under_faults_and_the_group_recovers() {
    Walks.go(PaxosWalk::new).haveSeenMuch();
  }
}
