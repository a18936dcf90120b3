package io.quorate.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.workloads.Judgement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Long trials consist of rounds, whose reports become one.
class RoundsTest {
  private static final Plan.RunningCluster CLUSTER =
      new Plan.RunningCluster("some", List.of(), false);

  @Test
  void a_long_trial_has_short_rounds_with_seeds_of_their_own() {
    Plan plan = new Plan(CLUSTER, List.of("sets"), List.of(), Duration.ofMinutes(12), 7);

    assertThat(plan.rounds())
        .allSatisfy(each -> assertThat(each.duration()).isEqualTo(Duration.ofMinutes(4)))
        .extracting(Plan::seed)
        .containsExactly(7L, 8L, 9L);
  }

  @Test
  void a_promise_is_broken_if_one_round_breaks_it() {
    Report all = report(10, Judgement.Verdict.BROKEN, "lost").then(report(20, kept(), ""));

    assertThat(all.exitCode()).isOne();
    assertThat(all.seconds()).isEqualTo(30);
    assertThat(all.workloads())
        .containsExactly(
            new Judgement("sets", "linearizable:set", Judgement.Verdict.BROKEN, 30, 2, "lost"));
    assertThat(all.faults())
        .extracting(Report.PastFault::fromMillis)
        .containsExactly(1000L, 11_000L);
  }

  private static Judgement.Verdict kept() {
    return Judgement.Verdict.KEPT;
  }

  private static Report report(long seconds, Judgement.Verdict verdict, String explanation) {
    return new Report(
        "some",
        seconds,
        7,
        List.of(new Report.PastFault("kill", "node1 is killed", 1000, 2000)),
        List.of(),
        List.of(new Judgement("sets", "linearizable:set", verdict, seconds, 1, explanation)));
  }
}
