package io.quorate.simulator.server;

import io.quorate.client.Endpoint;
import io.quorate.simulator.world.Rule;
import io.quorate.workloads.Clock;
import io.quorate.workloads.Judgement;
import io.quorate.workloads.Workload;
import io.quorate.workloads.WorkloadKind;
import io.quorate.workloads.Workloads;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs workloads in virtual time, and judges them when their clients have ended. Faults may leave
/// a workload without responses in one run, so the run counts them, and tests add up the counts.
final class LibraryWorkloads {
  /// The workloads of `quorate verify` whose promises hold.
  static final List<WorkloadKind> ALL =
      Stream.concat(WorkloadKind.USUAL.stream(), Stream.of(WorkloadKind.COMPACTIONS)).toList();

  private static final Rule PROMISES = new Rule("WorkloadsKeepTheirPromises");

  /// A simulation is about faults, and few requests meet them.
  private static final int PAUSE_MILLIS_MAX = 150;

  /// A run with tenants has more workloads, and their requests take more steps.
  private static final int TENANT_PAUSE_MILLIS_MAX = 400;

  private final ServerWorld world;
  private final List<WorkloadKind> kinds;
  private final List<Endpoint> nodes;
  private final ClientRoute route;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private boolean isJudged;

  LibraryWorkloads(ServerWorld world, List<WorkloadKind> kinds, List<Endpoint> nodes) {
    this(world, kinds, nodes, ClientRoute.FAULTY);
  }

  LibraryWorkloads(
      ServerWorld world, List<WorkloadKind> kinds, List<Endpoint> nodes, ClientRoute route) {
    this.world = world;
    this.kinds = kinds;
    this.nodes = nodes;
    this.route = route;
  }

  void start() {
    world.clientProcess().startThread(this::run);
  }

  /// Lets the clients end after their present steps.
  void stop() {
    stopped.complete(null);
  }

  boolean isJudged() {
    return isJudged;
  }

  @Override
  public String toString() {
    return kinds.stream().map(WorkloadKind::name).collect(Collectors.joining(", "));
  }

  private void run() {
    SimulatedClientProcess process = world.clientProcess().via(route);
    Workloads workloads =
        new Workloads("simulated", nodes, process, new Clock(process), Optional.empty());
    kinds.forEach(workloads::add);
    int pauseMillisMax = world.tenants().isPresent() ? TENANT_PAUSE_MILLIS_MAX : PAUSE_MILLIS_MAX;
    try (var _ = workloads.startClients(process.random().nextLong(), pauseMillisMax)) {
      process.join(stopped);
    }
    for (Workload workload : workloads.list()) {
      if (ALL.stream().anyMatch(kind -> kind.name().equals(workload.name()))) {
        // Other workloads count each outcome themselves.
        world.count(workload.name() + ": answers", workload.answers());
      }
      Judgement judgement = Judgement.of(workload);
      PROMISES.require(
          judgement.verdict() == Judgement.Verdict.KEPT || judgement.answers() == 0,
          "%s (%s): %s",
          judgement.workload(),
          judgement.promise(),
          judgement.explanation());
    }
    isJudged = true;
  }
}
