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
import java.util.stream.Stream;

/// Runs workloads that also run on real servers, with the same checks. Faults may leave a workload
/// without responses in one run, so the run counts them, and tests add up the counts.
final class LibraryWorkloads extends JavaClient {
  /// Those whose promises hold.
  static final List<WorkloadKind> ALL =
      Stream.concat(WorkloadKind.USUAL.stream(), Stream.of(WorkloadKind.COMPACTIONS)).toList();

  private static final Rule PROMISES = new Rule("WorkloadsKeepTheirPromises");

  /// A simulation is about faults, and few requests meet them.
  private static final int PAUSE_MILLIS_MAX = 150;

  private final List<WorkloadKind> kinds;
  private final List<Endpoint> nodes;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  LibraryWorkloads(ServerWorld world, List<WorkloadKind> kinds, List<Endpoint> nodes) {
    super(world, 10);
    this.kinds = kinds;
    this.nodes = nodes;
  }

  @Override
  void stop() {
    super.stop();
    stopped.complete(null);
  }

  @Override
  void step() {
    Workloads workloads =
        new Workloads("simulated", nodes, process, new Clock(process), Optional.empty());
    kinds.forEach(workloads::add);
    try (var _ = workloads.startClients(random.nextLong(), PAUSE_MILLIS_MAX)) {
      process.join(stopped);
    }
    for (Workload workload : workloads.list()) {
      world.count(workload.name() + ": answers", workload.answers());
      Judgement judgement = Judgement.of(workload);
      PROMISES.require(
          judgement.verdict() == Judgement.Verdict.KEPT || judgement.answers() == 0,
          "%s (%s): %s",
          judgement.workload(),
          judgement.promise(),
          judgement.explanation());
    }
  }
}
