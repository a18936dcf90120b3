package io.quorate.simulator.commit;

import static io.quorate.simulator.commit.ScenarioVariants.withResource;
import static io.quorate.simulator.commit.ScenarioVariants.withVote;

import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;

/// Draws a scenario from a seed: the number of participants, their votes, the behavior of their
/// resources, and faults. Faults are random in time or tied to the steps of a process. A
/// transaction has so few steps that most faults by time alone would miss them.
public final class CommitSwarm {
  private static final int PARTICIPANTS_MOST = 5;
  private static final int FAULTS_MOST = 6;
  private static final int STEPS_MOST = 12;
  private static final int DUEL_STEPS = 20;
  private static final int LASTS_MILLIS_MOST = 1000;

  private static final List<ResourceKind> RESOURCES =
      List.of(
          ResourceKind.LOG_BASED,
          ResourceKind.DATABASE,
          ResourceKind.DEAD_SESSION,
          ResourceKind.BACKEND_KILLED,
          ResourceKind.READ_ONLY_LEAK,
          ResourceKind.REPLY_LOST,
          ResourceKind.FORBIDS_ABORT);

  private CommitSwarm() {}

  /// Returns the scenario of a seed. All faults end in time.
  public static CommitScenario scenario(CommitProtocol protocol, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int participants = 1 + random.nextInt(PARTICIPANTS_MOST);
    CommitScenario scenario =
        CommitScenario.of(protocol, participants)
            .withSeed(seed)
            .withRandomFaults(
                random.nextInt(3) == 0
                    ? duelingCoordinators(random.nextLong())
                    : RandomFaults.draw(random.nextLong()));
    if (random.nextBoolean()) {
      scenario = scenario.withFaults(faults(protocol, participants, random));
    }
    if (random.nextInt(4) == 0) {
      PlannedVote ballot = random.nextBoolean() ? PlannedVote.NO : PlannedVote.LATE_NO;
      scenario = withVote(scenario, 1 + random.nextInt(participants), ballot);
    }
    if (random.nextInt(3) == 0) {
      ResourceKind kind = RESOURCES.get(random.nextInt(RESOURCES.size()));
      scenario = withResource(scenario, 1 + random.nextInt(participants), kind);
    }
    return scenario;
  }

  /// A scenario in which two coordinators leave their work half done: the owner loses a message and
  /// pauses, and the one that takes over is cut off. Each fault occurs at a random step.
  public static CommitScenario duel(CommitProtocol protocol, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Function<NodeId, StepId> step = process -> new StepId(process, 1 + random.nextInt(DUEL_STEPS));
    Duration pause = Duration.ofMillis(1 + random.nextInt(LASTS_MILLIS_MOST / 4));
    return CommitScenario.of(protocol, 3)
        .withSeed(seed)
        .withFaults(
            List.of(
                new CommitFault.Drop(step.apply(CommitProtocol.COORDINATOR)),
                new CommitFault.Pause(step.apply(CommitProtocol.COORDINATOR), pause),
                new CommitFault.Cut(step.apply(CommitProtocol.STAND_BY), pause.multipliedBy(2))));
  }

  private static List<CommitFault> faults(
      CommitProtocol protocol, int participants, SplittableRandom random) {
    List<NodeId> processes = protocol.processes(participants);
    List<CommitFault> faults = new ArrayList<>();
    for (int count = 1 + random.nextInt(FAULTS_MOST); count > 0; count--) {
      NodeId process = processes.get(random.nextInt(processes.size()));
      StepId when = new StepId(process, 1 + random.nextInt(STEPS_MOST));
      Duration length = Duration.ofMillis(1 + random.nextInt(LASTS_MILLIS_MOST));
      faults.add(
          switch (random.nextInt(3)) {
            case 0 -> new CommitFault.Crash(when, length);
            case 1 -> new CommitFault.Pause(when, length);
            default -> new CommitFault.Cut(when, length);
          });
    }
    return faults;
  }

  /// Both coordinators take over again and again and all processes crash, while answers are still
  /// in flight. Each coordinator finds what the other has left half done.
  private static RandomFaults duelingCoordinators(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    return new RandomFaults(
        RandomFaults.network(
            random.nextDouble() * 0.4,
            random.nextDouble() * 0.4,
            RandomFaults.pick(random, 30, 60, 150)),
        4 + random.nextInt(24),
        random.nextInt(8),
        random.nextInt(8),
        4 + random.nextInt(24),
        RandomFaults.HEAL_AFTER);
  }
}
