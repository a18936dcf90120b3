package io.quorate.simulator.server;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.Failure;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.Swarm;
import io.quorate.simulator.server.lease.RandomLeases;
import io.quorate.simulator.workload.Workload;
import java.nio.file.Files;
import java.nio.file.Path;

/// Runs simulations of whole servers with many seeds, outside of the build.
public final class Campaign {
  private Campaign() {}

  /// Returns the rule that the simulation of a seed breaks; empty if there is none. A copy of the
  /// product calls it, see [DefectiveServers].
  public static String brokenRule(String workload, long seed) {
    return workload.equals("leases")
        ? RandomLeases.brokenRule(seed)
        : run(Workload.Kind.valueOf(workload), seed).failure().map(Failure::kind).orElse("");
  }

  static SimulationResult run(Workload.Kind workload, long seed) {
    return Simulation.run(Swarm.of(EngineName.RAFT).withWorkload(workload).scenario(seed));
  }

  /// Searches for a planted defect.
  ///
  /// @param arguments the first and the last seed, and the file of the defect
  public static void main(String[] arguments) throws Exception {
    find(Path.of(arguments[2]), Long.parseLong(arguments[0]), Long.parseLong(arguments[1]));
  }

  private static void find(Path defect, long first, long last) throws Exception {
    Path folder = Files.createTempDirectory("defect");
    try (DefectiveServers servers = DefectiveServers.with(Path.of(""), defect, folder)) {
      for (long seed = first; seed <= last; seed++) {
        String brokenRule = servers.brokenRule(seed);
        if (!brokenRule.isEmpty()) {
          System.out.printf("%s: seed %d, %s%n", defect.getFileName(), seed, brokenRule);
          return;
        }
      }
      System.out.printf("%s: not found%n", defect.getFileName());
    }
  }
}
