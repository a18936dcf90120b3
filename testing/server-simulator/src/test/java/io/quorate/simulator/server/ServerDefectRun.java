package io.quorate.simulator.server;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.Failure;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.Swarm;
import io.quorate.simulator.server.lease.RandomLeases;
import io.quorate.simulator.workload.Workload;
import io.quorate.testsupport.defect.DefectSimulation;
import io.quorate.testsupport.defect.PlantedDefect;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/// Simulates whole servers to find a planted defect.
public final class ServerDefectRun implements DefectSimulation {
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

  public ServerDefectRun() {}

  static SimulationResult run(Workload.Kind workload, long seed) {
    return Simulation.run(Swarm.of(EngineName.RAFT).withWorkload(workload).scenario(seed));
  }

  @Override
  public List<String> variants(PlantedDefect defect) {
    return defect.settings().get("servers") > 0 ? List.of(PLAIN) : List.of();
  }

  @Override
  public LongFunction<String> runs(PlantedDefect defect, String variant) {
    Workload.Kind kind = WORKLOADS.get(defect.settings().get("servers"));
    return kind == null
        ? RandomLeases::brokenRule
        : seed -> run(kind, seed).failure().map(Failure::kind).orElse("");
  }
}
