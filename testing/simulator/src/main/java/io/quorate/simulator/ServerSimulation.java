package io.quorate.simulator;

import io.quorate.simulator.event.Trace;
import io.quorate.simulator.world.Observer;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Consumer;

/// Runs scenarios whose workload needs whole servers. The module that contains the server provides
/// it, because this one does not depend on servers.
public interface ServerSimulation {
  /// Runs a scenario.
  ///
  /// @param complete whether to describe all events in the trace
  /// @param more additional observers of the first group, which must be new
  /// @param prepare receives the trace before the run
  SimulationResult run(
      Scenario scenario, boolean complete, List<Observer> more, Consumer<Trace> prepare);

  /// @throws IllegalArgumentException if this program contains no server
  static ServerSimulation installed() {
    return ServiceLoader.load(ServerSimulation.class, ServerSimulation.class.getClassLoader())
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("this program contains no server"));
  }
}
