/// Measures how the throughput of many groups grows with the number of nodes, and what idle groups
/// cost. Production nodes run in virtual time, without faults. Processors, disks and messages take
/// the time that a [io.quorate.simulator.scaling.CostModel] defines.
///
/// [io.quorate.simulator.scaling.Scaling] is the entry point. Virtual time and message delivery are
/// those of [io.quorate.simulator.event]. Unlike in [io.quorate.simulator.world], nodes have no
/// disk content and a trivial state machine, so that hundreds of groups can be simulated.
package io.quorate.simulator.scaling;
