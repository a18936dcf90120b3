package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.fault.ProcessFault;
import io.quorate.simulator.fault.ScheduledFault;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import io.quorate.testsupport.SlowTest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
  /// Five nodes and eight clients for five seconds: enough to shrink each of them.
  private static final Swarm SHORT_RUNS =
      new Swarm(
          Optional.of(5),
          Optional.of(8),
          Optional.of(100),
          Optional.empty(),
          Optional.of(5_000L),
          Optional.empty(),
          Optional.of(500),
          EngineName.RAFT,
          EnumSet.allOf(FaultKind.class),
          Optional.of(0));

  /// A rule that does not hold: a node that was killed once is never killed again.
  private static final class NobodyDiesTwice implements Observer {
    private static final Rule RULE = Rule.of(NobodyDiesTwice.class);

    private final List<Member> died = new ArrayList<>();

    @Override
    public void onExit(Member member, boolean orderly) {
      RULE.require(!died.contains(member), "node %s died twice", member.id());
      died.add(member);
    }
  }

  private static final class NobodyStarts implements Observer {
    @Override
    public void onStart(Member member) {
      throw Rule.of(NobodyStarts.class).broken("node %s starts".formatted(member.id()));
    }
  }

  @SlowTest
  @Test
  void the_smallest_scenario_contains_only_necessary_faults() {
    SimulationResult failed = firstFailure();
    SimulationResult smallest = Shrinker.shrink(failed, ShrinkerTest::run, () -> true, _ -> {});

    assertThat(smallest.failure()).isPresent();
    assertThat(smallest.failure().get().kind()).isEqualTo("NobodyDiesTwice");
    assertThat(smallest.scenario().faults()).hasSizeLessThanOrEqualTo(2);
    assertThat(smallest.scenario().clients()).isEqualTo(1);
    assertThat(smallest.scenario().nodes()).isEqualTo(3);
    assertThat(run(smallest.scenario()).hash()).as("again").isEqualTo(smallest.hash());
  }

  @Test
  void shrinking_an_immediate_failure_ends() {
    Function<Scenario, SimulationResult> runner =
        scenario -> Simulation.run(scenario, List.of(new NobodyStarts()));
    int[] tries = {0};
    SimulationResult smallest =
        Shrinker.shrink(
            runner.apply(SHORT_RUNS.scenario(1)), runner, () -> ++tries[0] < 1000, _ -> {});
    assertThat(smallest.scenario().durationMillis()).isEqualTo(1);
    assertThat(tries[0]).isLessThan(1000);
  }

  @Test
  void a_run_that_does_not_fail_stays_as_it_is() {
    SimulationResult fine = Simulation.run(SHORT_RUNS.scenario(1));
    assertThat(Shrinker.shrink(fine, Simulation::run, () -> true, _ -> {})).isSameAs(fine);
  }

  /// Of a node that the smallest cluster has, too. Two early kills among the drawn faults keep the
  /// search and all runs of the shrinker short.
  private static SimulationResult firstFailure() {
    for (long seed = 1; ; seed++) {
      Scenario drawn = SHORT_RUNS.scenario(seed);
      List<ScheduledFault> faults = new ArrayList<>(drawn.faults());
      faults.add(new ScheduledFault(300_000, 100_000, new ProcessFault.Kill(1)));
      faults.add(new ScheduledFault(900_000, 100_000, new ProcessFault.Kill(1)));
      SimulationResult run = run(drawn.withFaults(faults));
      if (run.failure().isPresent()
          && run.failure().get().message().matches("node [123] .*")
          && !drawn.faults().isEmpty()) {
        return run;
      }
    }
  }

  private static SimulationResult run(Scenario scenario) {
    return Simulation.run(scenario, List.of(new NobodyDiesTwice()));
  }
}
