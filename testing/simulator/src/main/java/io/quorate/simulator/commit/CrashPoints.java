package io.quorate.simulator.commit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// All moments at which a process of a transaction can crash: before each of its steps.
public final class CrashPoints {
  private CrashPoints() {}

  /// Returns the steps that processes have taken in a run, by process.
  public static List<StepId> of(CommitResult run) {
    List<StepId> points = new ArrayList<>();
    run.steps()
        .forEach((process, steps) -> {
          for (int step = 1; step <= steps; step++) {
            points.add(new StepId(process, step));
          }
        });
    return points;
  }

  /// Runs the scenario of a run again with one more crash. The point is one of that run, so it may
  /// hit a process that has taken over or restarted.
  ///
  /// @param length the time until the process restarts; zero if it never does
  public static CommitResult crash(CommitResult run, StepId point, Duration length) {
    List<CommitFault> faults = new ArrayList<>(run.scenario().faults());
    faults.add(new CommitFault.Crash(point, length));
    return CommitSimulation.run(run.scenario().withFaults(faults));
  }
}
