package io.quorate.simulator.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Seeds;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Random message loss, duplication and reordering, pauses, crashes and false suspicions, with
/// resources of all kinds. Then all faults end.
class CommitUnderFaultsTest {
  private static final Seeds SEEDS = Seeds.of(600, 600, 2);

  @ParameterizedTest
  @EnumSource(names = {"TWO_PHASE", "QUORUM", "PAXOS", "REGISTER"})
  void all_processes_make_the_same_decision_once_faults_end(CommitProtocol protocol) {
    Map<CommitVerdict.Kind, Integer> found = new ConcurrentHashMap<>();
    long runs =
        SEEDS.forEach(seed -> {
          CommitVerdict verdict =
              CommitSimulation.run(CommitSwarm.scenario(protocol, seed)).verdict();
          assertThat(verdict.kind())
              .as("%s", verdict)
              .isIn(CommitVerdict.Kind.COMMITTED, CommitVerdict.Kind.ABORTED);
          found.merge(verdict.kind(), 1, Integer::sum);
        });
    assertThat(found.get(CommitVerdict.Kind.COMMITTED)).isGreaterThan((int) runs / 10);
    assertThat(found.get(CommitVerdict.Kind.ABORTED)).isGreaterThan((int) runs / 10);
  }

  @Test
  void three_phase_commit_can_be_inconsistent_under_faults() {
    AtomicLong inconsistent = new AtomicLong();
    SEEDS.forEach(seed -> {
      CommitVerdict verdict =
          CommitSimulation.run(CommitSwarm.scenario(CommitProtocol.THREE_PHASE, seed)).verdict();
      inconsistent.addAndGet(verdict.kind() == CommitVerdict.Kind.INCONSISTENT ? 1 : 0);
    });
    assertThat(inconsistent.get()).isPositive();
  }

  @Test
  void the_same_seed_gives_the_same_run() {
    CommitScenario scenario = CommitSwarm.scenario(CommitProtocol.PAXOS, 7);
    assertThat(CommitSimulation.runWithTrace(scenario))
        .isEqualTo(CommitSimulation.runWithTrace(scenario));
  }
}
