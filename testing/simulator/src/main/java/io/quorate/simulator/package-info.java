/// Runs clusters of production nodes under faults, in virtual time, from one seed.
///
/// A [io.quorate.simulator.Scenario] is the complete input of a run, and
/// [io.quorate.simulator.Simulation] runs it. A [io.quorate.simulator.Swarm] draws scenarios from
/// seeds. A [io.quorate.simulator.Shrinker] reduces a failing scenario, and a
/// [io.quorate.simulator.Diagram] draws it.
///
/// The packages `fault`, `workload`, `invariant` and `probe` depend on `world`, the simulated
/// cluster, and not on each other. `commit` simulates single transactions, `broadcast` the
/// protocols of the scenarios as broadcasts of a primary, and `scaling` measures many groups. All
/// simulations share the virtual time and the message delivery of `event`.
package io.quorate.simulator;
