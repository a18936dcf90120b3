package io.quorate.simulator.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Effort;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Random message loss, duplication and reordering, pauses, crashes and false suspicions, with
/// resources of all kinds. Then all faults end.
class CommitUnderFaultsTest {
  private static final long SEEDS = Effort.amount(600, 20_000);

  @ParameterizedTest
  @EnumSource(names = {"TWO_PHASE", "QUORUM", "PAXOS", "REGISTER"})
  void all_processes_make_the_same_decision_once_faults_end(CommitProtocol protocol) {
    Map<CommitVerdict.Kind, Integer> found = new EnumMap<>(CommitVerdict.Kind.class);
    for (long seed = 1; seed <= SEEDS; seed++) {
      CommitVerdict verdict = CommitSimulation.run(CommitSwarm.scenario(protocol, seed)).verdict();
      assertThat(verdict.kind())
          .as("seed %d: %s", seed, verdict)
          .isIn(CommitVerdict.Kind.COMMITTED, CommitVerdict.Kind.ABORTED);
      found.merge(verdict.kind(), 1, Integer::sum);
    }
    assertThat(found.get(CommitVerdict.Kind.COMMITTED)).isGreaterThan((int) SEEDS / 10);
    assertThat(found.get(CommitVerdict.Kind.ABORTED)).isGreaterThan((int) SEEDS / 10);
  }

  @Test
  void three_phase_commit_can_be_inconsistent_under_faults() {
    long inconsistent = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      CommitVerdict verdict =
          CommitSimulation.run(CommitSwarm.scenario(CommitProtocol.THREE_PHASE, seed)).verdict();
      inconsistent += verdict.kind() == CommitVerdict.Kind.INCONSISTENT ? 1 : 0;
    }
    assertThat(inconsistent).isPositive();
  }

  @Test
  void the_same_seed_gives_the_same_run() {
    CommitScenario scenario = CommitSwarm.scenario(CommitProtocol.PAXOS, 7);
    assertThat(CommitSimulation.runWithTrace(scenario))
        .isEqualTo(CommitSimulation.runWithTrace(scenario));
  }
}
