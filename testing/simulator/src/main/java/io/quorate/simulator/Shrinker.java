package io.quorate.simulator;

import io.quorate.simulator.fault.ScheduledFault;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/// Reduces a failing scenario to fewer faults, groups, nodes and clients and a shorter time, as
/// long as it fails in the same way. What remains is needed for the failure.
///
/// Each reduction also changes random choices, so each smaller scenario is tried with several
/// seeds.
public final class Shrinker {
  private static final int SEEDS = 6;

  private final Function<Scenario, SimulationResult> runner;
  private final BooleanSupplier hasTime;
  private final Consumer<SimulationResult> watcher;
  private SimulationResult best;

  private Shrinker(
      SimulationResult failed,
      Function<Scenario, SimulationResult> runner,
      BooleanSupplier hasTime,
      Consumer<SimulationResult> watcher) {
    this.best = failed;
    this.runner = runner;
    this.hasTime = hasTime;
    this.watcher = watcher;
  }

  /// Returns the smallest failing run that it finds.
  ///
  /// @param failed a failed run
  /// @param runner runs a scenario, as [Simulation#run] does
  /// @param hasTime is asked before each attempt
  /// @param watcher receives each smaller run
  public static SimulationResult shrink(
      SimulationResult failed,
      Function<Scenario, SimulationResult> runner,
      BooleanSupplier hasTime,
      Consumer<SimulationResult> watcher) {
    Shrinker shrinker = new Shrinker(failed, runner, hasTime, watcher);
    boolean smaller = failed.failure().isPresent();
    while (smaller && hasTime.getAsBoolean()) {
      smaller = shrinker.round();
    }
    return shrinker.best;
  }

  /// Tries each kind of reduction once. Returns whether one of them has worked.
  private boolean round() {
    boolean smaller = endEarlier();
    smaller |= fewerFaults();
    smaller |= fewerGroups();
    smaller |= fewerNodes();
    smaller |= fewerClients();
    smaller |= shorterFaults();
    return smaller;
  }

  /// Ends the run at the failure or before.
  private boolean endEarlier() {
    long failedAt = 1 + failure(best).atMicros() / 1000;
    long duration = best.scenario().durationMillis();
    return (failedAt < duration && fails(best.scenario().withDuration(failedAt)))
        || (duration > 1
            && (fails(best.scenario().withDuration(duration / 2))
                || fails(best.scenario().withDuration(Math.max(1, duration * 3 / 4)))));
  }

  /// Removes half of the faults, a quarter, and so on down to single ones.
  private boolean fewerFaults() {
    boolean smaller = false;
    for (int size = best.scenario().faults().size(); size > 0; size /= 2) {
      for (int from = 0; from < best.scenario().faults().size(); ) {
        List<ScheduledFault> fewer = new ArrayList<>(best.scenario().faults());
        fewer.subList(from, Math.min(from + size, fewer.size())).clear();
        if (fails(best.scenario().withFaults(fewer))) {
          smaller = true;
        } else {
          from += size;
        }
      }
    }
    return smaller;
  }

  /// Removes groups, one by one.
  private boolean fewerGroups() {
    boolean smaller = false;
    for (int i = best.scenario().others().size() - 1; i >= 0; i--) {
      List<ExtraGroup> fewer = new ArrayList<>(best.scenario().others());
      fewer.remove(i);
      smaller |= fails(best.scenario().withOthers(fewer));
    }
    return smaller;
  }

  private boolean fewerNodes() {
    Scenario scenario = best.scenario();
    for (int nodes : List.of(3, 5, 7)) {
      List<ScheduledFault> fitting =
          scenario.faults().stream().filter(fault -> fault.fault().highestNode() <= nodes).toList();
      if (nodes < scenario.nodes() && fails(scenario.withFaults(fitting).withNodes(nodes))) {
        return true;
      }
    }
    return false;
  }

  private boolean fewerClients() {
    Scenario scenario = best.scenario();
    int clients = scenario.clients();
    int perSecond = scenario.requestsPerSecond();
    for (int fewer : List.of(1, 2, 4)) {
      int rate = Math.max(1, perSecond * fewer / clients);
      if (fewer < clients && fails(scenario.withClients(fewer, rate))) {
        return true;
      }
    }
    return perSecond > 10 && fails(scenario.withClients(clients, perSecond / 2));
  }

  /// Halves the duration of each fault.
  private boolean shorterFaults() {
    boolean smaller = false;
    for (int i = 0; i < best.scenario().faults().size(); i++) {
      List<ScheduledFault> faults = new ArrayList<>(best.scenario().faults());
      ScheduledFault fault = faults.get(i);
      if (fault.lastsMicros() > 1000) {
        faults.set(i, new ScheduledFault(fault.atMicros(), fault.lastsMicros() / 2, fault.fault()));
        smaller |= fails(best.scenario().withFaults(faults));
      }
    }
    return smaller;
  }

  /// Runs a scenario with several seeds. If one fails in the same way, it becomes the best run.
  private boolean fails(Scenario scenario) {
    for (int i = 0; i < SEEDS && hasTime.getAsBoolean(); i++) {
      SimulationResult run = runner.apply(scenario.withSeed(scenario.seed() + i));
      if (run.failure().filter(found -> found.kind().equals(failure(best).kind())).isPresent()) {
        best = run;
        watcher.accept(run);
        return true;
      }
    }
    return false;
  }

  private static Failure failure(SimulationResult run) {
    return run.failure().orElseThrow();
  }
}
