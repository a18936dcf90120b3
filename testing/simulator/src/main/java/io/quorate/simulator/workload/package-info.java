/// The clients of a simulated cluster. A [io.quorate.simulator.workload.Workload] creates requests
/// and checks the properties of its own data. A [io.quorate.simulator.workload.Client] sends the
/// requests to nodes and checks the real-time order of answers.
///
/// All workloads use the production key-value store with its own commands.
package io.quorate.simulator.workload;
