package io.quorate.simulator.defect;

import io.quorate.protocol.EngineName;
import io.quorate.protocol.zab.ZabProtocol;
import io.quorate.simulator.Failure;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.broadcast.BroadcastRule;
import io.quorate.simulator.broadcast.BroadcastSimulation;
import io.quorate.simulator.broadcast.BroadcastSimulation.Focus;
import io.quorate.simulator.commit.CommitProtocol;
import io.quorate.simulator.commit.CommitScenario;
import io.quorate.simulator.commit.CommitSimulation;
import io.quorate.simulator.commit.CommitSwarm;
import io.quorate.simulator.commit.CommitVerdict;
import io.quorate.simulator.scaling.SlowElections;
import io.quorate.simulator.workload.ReadLevel;
import io.quorate.simulator.world.ErasedData;
import io.quorate.simulator.world.LastCopyIsKept;
import io.quorate.simulator.world.LateSnapshot;
import io.quorate.simulator.world.LostValues;
import io.quorate.simulator.world.RestoredVolumes;
import io.quorate.simulator.world.StoppedLearner;
import io.quorate.simulator.world.UnappliedValues;
import io.quorate.simulator.world.Violation;
import io.quorate.testsupport.defect.DefectSettings;
import io.quorate.testsupport.defect.DefectSimulation;
import io.quorate.testsupport.defect.PlantedDefect;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The simulations for the planted defects that need no whole servers.
public final class DefectRun implements DefectSimulation {
  public DefectRun() {}

  @Override
  public List<String> variants(PlantedDefect defect) {
    return defect.settings().servers().isEmpty() ? List.of(PLAIN) : List.of();
  }

  @Override
  public LongFunction<String> runs(PlantedDefect defect, String variant) {
    DefectSettings numbers = defect.settings();
    if (numbers.is("e3pc")) {
      return seed -> transaction(CommitSwarm.scenario(CommitProtocol.QUORUM, seed));
    } else if (numbers.is("duel")) {
      return seed -> transaction(CommitSwarm.duel(CommitProtocol.QUORUM, seed));
    } else if (numbers.is("zab")) {
      Focus focus = faults(defect, Focus.class).stream().findFirst().orElse(Focus.NONE);
      return seed -> broadcast(seed, focus);
    } else if (numbers.is("restored")) {
      RestoredVolumes.Story story = faults(defect, RestoredVolumes.Story.class).iterator().next();
      return seed -> brokenRule(() -> RestoredVolumes.run(seed, story));
    } else if (numbers.is("learner")) {
      StoppedLearner.Story story = faults(defect, StoppedLearner.Story.class).iterator().next();
      return seed -> brokenRule(() -> StoppedLearner.run(seed, EngineName.RAFT, story));
    } else if (numbers.is("late-snapshot")) {
      return seed -> brokenRule(() -> LateSnapshot.run(seed, engine(numbers)));
    } else if (numbers.get("slow") > 0) {
      return seed -> elect(seed, numbers);
    } else if (numbers.is("erased")) {
      ErasedData.Story story = faults(defect, ErasedData.Story.class).iterator().next();
      return seed -> describe(ErasedData.run(seed, story));
    } else if (numbers.is("unapplied")) {
      return seed -> brokenRule(() -> UnappliedValues.run(seed, false));
    } else if (numbers.is("lost")) {
      return seed ->
          describe(LostValues.run(seed, faults(defect, LostValues.Trouble.class)).failure());
    }
    DefectScenarios scenarios = new DefectScenarios(defect);
    if (numbers.is("sessions")) {
      ReadLevel level = level(defect.caughtBy());
      return seed -> describe(Simulation.run(scenarios.of(seed), level.workload()).failure());
    }
    if (defect.caughtBy().equals(LastCopyIsKept.NAME)) {
      return seed ->
          describe(Simulation.run(scenarios.of(seed), List.of(new LastCopyIsKept())).failure());
    }
    return seed ->
        describe(Simulation.run(scenarios.of(seed), List.of(new WallClocks())).failure());
  }

  private static ReadLevel level(String rule) {
    return Stream.of(ReadLevel.values())
        .filter(level -> level.rule().equals(rule))
        .findFirst()
        .orElseThrow();
  }

  private static <E extends Enum<E>> Set<E> faults(PlantedDefect defect, Class<E> type) {
    return defect.faults().stream()
        .map(word -> Enum.valueOf(type, word.toUpperCase(Locale.ROOT).replace('-', '_')))
        .collect(Collectors.toSet());
  }

  private static String describe(Optional<Failure> failure) {
    return failure.map(found -> found.kind() + ": " + found.message()).orElse("");
  }

  /// One transaction by E3PC, which must be committed or aborted.
  private static String transaction(CommitScenario scenario) {
    CommitVerdict.Kind kind = CommitSimulation.run(scenario).verdict().kind();
    return kind == CommitVerdict.Kind.COMMITTED || kind == CommitVerdict.Kind.ABORTED
        ? ""
        : "AtomicCommitRules";
  }

  /// Processes that broadcast by Zab.
  private static String broadcast(long seed, Focus focus) {
    return BroadcastSimulation.run(ZabProtocol.INSTANCE, List.of(), seed, focus).broken().stream()
        .findFirst()
        .map(BroadcastRule::name)
        .orElse("");
  }

  private static String elect(long seed, DefectSettings numbers) {
    return brokenRule(
        () -> SlowElections.run(engine(numbers), seed, numbers.get("groups"), numbers.get("slow")));
  }

  private static EngineName engine(DefectSettings numbers) {
    return numbers.is("multi-paxos") ? EngineName.MULTI_PAXOS : EngineName.RAFT;
  }

  private static String brokenRule(Runnable simulation) {
    try {
      simulation.run();
      return "";
    } catch (Violation e) {
      return e.rule() + ": " + e.getMessage();
    }
  }
}
