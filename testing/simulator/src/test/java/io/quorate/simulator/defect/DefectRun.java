package io.quorate.simulator.defect;

import io.quorate.protocol.EngineName;
import io.quorate.protocol.zab.ZabProtocol;
import io.quorate.simulator.Failure;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.Swarm;
import io.quorate.simulator.broadcast.BroadcastRule;
import io.quorate.simulator.broadcast.BroadcastSimulation;
import io.quorate.simulator.commit.CommitProtocol;
import io.quorate.simulator.commit.CommitSimulation;
import io.quorate.simulator.commit.CommitSwarm;
import io.quorate.simulator.commit.CommitVerdict;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.workload.Workload;
import io.quorate.simulator.world.LostValues;
import io.quorate.simulator.world.Settings;
import io.quorate.testsupport.defect.DefectSettings;
import io.quorate.testsupport.defect.DefectSimulation;
import io.quorate.testsupport.defect.PlantedDefect;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/// The simulations for the planted defects that need no whole servers.
public final class DefectRun implements DefectSimulation {
  private static final int CLIENTS = 8;
  private static final long DURATION_MILLIS = 10_000;

  public DefectRun() {}

  @Override
  public List<String> variants(PlantedDefect defect) {
    return defect.settings().servers().isEmpty() ? List.of(PLAIN) : List.of();
  }

  @Override
  public LongFunction<String> runs(PlantedDefect defect, String variant) {
    DefectSettings numbers = defect.settings();
    if (numbers.is("e3pc")) {
      return DefectRun::transaction;
    } else if (numbers.is("zab")) {
      return DefectRun::broadcast;
    } else if (numbers.is("lost")) {
      return seed -> LostValues.run(seed).failure().map(Failure::kind).orElse("");
    }
    return cluster(swarm(defect.faults(), numbers));
  }

  private static LongFunction<String> cluster(Swarm swarm) {
    return seed ->
        Simulation.run(swarm.scenario(seed), List.of(new WallClocks()))
            .failure()
            .map(Failure::kind)
            .orElse("");
  }

  private static Swarm swarm(List<String> faults, DefectSettings numbers) {
    if (numbers.is("default")) {
      return Swarm.of(EngineName.RAFT);
    }
    EngineName engine = numbers.is("multi-paxos") ? EngineName.MULTI_PAXOS : EngineName.RAFT;
    Set<FaultKind> kinds =
        faults.isEmpty()
            ? FaultKind.defaults()
            : faults.stream().map(FaultKind::of).collect(Collectors.toSet());
    return new Swarm(
        Optional.of(numbers.get("nodes")),
        Optional.of(CLIENTS),
        Optional.of(numbers.get("rate")),
        workload(numbers),
        Optional.of(DURATION_MILLIS),
        Optional.of(settings(engine, numbers)),
        Optional.of(numbers.get("every")),
        engine,
        kinds,
        Optional.of(numbers.get("groups") - 1));
  }

  private static Optional<Workload.Kind> workload(DefectSettings numbers) {
    if (numbers.is("tree")) {
      return Optional.of(Workload.Kind.TREE);
    }
    return numbers.is("sessions") ? Optional.of(Workload.Kind.SESSIONS) : Optional.empty();
  }

  /// Small limits and short times, except for the given ones.
  private static Settings settings(EngineName engine, DefectSettings numbers) {
    Settings.Times times = Settings.TIGHT.times();
    Settings.Sizes sizes = Settings.TIGHT.sizes();
    return new Settings(
        engine,
        Settings.TIGHT.quorums(),
        new Settings.Times(
            numbers.get("election"),
            numbers.get("heartbeat"),
            times.requestMillis(),
            times.sessionIdleMillis()),
        new Settings.Sizes(
            sizes.requestsMax(),
            sizes.sessionsMax(),
            numbers.get("append"),
            numbers.get("window"),
            sizes.segmentBytes(),
            sizes.snapshotBytes()),
        numbers.get("lease"),
        numbers.is("quiesces"));
  }

  /// One transaction by E3PC, which must be committed or aborted.
  private static String transaction(long seed) {
    CommitVerdict.Kind kind =
        CommitSimulation.run(CommitSwarm.scenario(CommitProtocol.QUORUM, seed)).verdict().kind();
    return kind == CommitVerdict.Kind.COMMITTED || kind == CommitVerdict.Kind.ABORTED
        ? ""
        : "AtomicCommitRules";
  }

  /// Processes that broadcast by Zab.
  private static String broadcast(long seed) {
    return BroadcastSimulation.run(ZabProtocol.INSTANCE, List.of(), seed).broken().stream()
        .findFirst()
        .map(BroadcastRule::name)
        .orElse("");
  }
}
