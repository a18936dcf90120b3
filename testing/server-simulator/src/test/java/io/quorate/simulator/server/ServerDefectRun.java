package io.quorate.simulator.server;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.Failure;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.Swarm;
import io.quorate.simulator.server.lease.RandomLeases;
import io.quorate.simulator.workload.Workload;
import io.quorate.testsupport.defect.DefectSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;

/// Simulates whole servers to find a planted defect.
public final class ServerDefectRun implements LongFunction<String> {
  /// By the setting `servers`. With another number, only leases are simulated.
  private static final Map<Integer, Workload.Kind> WORKLOADS =
      Map.ofEntries(
          Map.entry(1, Workload.Kind.TRANSACTIONS),
          Map.entry(2, Workload.Kind.WATCHES),
          Map.entry(4, Workload.Kind.LEVELS),
          Map.entry(5, Workload.Kind.LOCKS),
          Map.entry(6, Workload.Kind.TRANSFERS),
          Map.entry(7, Workload.Kind.FILES),
          Map.entry(8, Workload.Kind.KEYSPACES),
          Map.entry(9, Workload.Kind.WIPED),
          Map.entry(10, Workload.Kind.RESTORED),
          Map.entry(11, Workload.Kind.DELAYS),
          Map.entry(12, Workload.Kind.ZOOKEEPER),
          Map.entry(13, Workload.Kind.VERIFY));

  private final Optional<Workload.Kind> workload;

  /// @param faults have no effect: servers meet all kinds
  public ServerDefectRun(List<String> faults, String settings) {
    this.workload = Optional.ofNullable(WORKLOADS.get(DefectSettings.of(settings).get("servers")));
  }

  static SimulationResult run(Workload.Kind workload, long seed) {
    return Simulation.run(Swarm.of(EngineName.RAFT).withWorkload(workload).scenario(seed));
  }

  @Override
  public String apply(long seed) {
    return workload
        .map(kind -> run(kind, seed).failure().map(Failure::kind).orElse(""))
        .orElseGet(() -> RandomLeases.brokenRule(seed));
  }
}
