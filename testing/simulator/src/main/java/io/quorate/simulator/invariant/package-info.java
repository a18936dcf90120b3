/// The rules that must hold whatever faults occur. Each invariant is a class of that name. It is an
/// [io.quorate.simulator.world.Observer] and throws a [io.quorate.simulator.world.Violation] at the
/// event that breaks it.
///
/// Invariants see every event, but check only what has changed, so they slow down a simulation only
/// a little. [io.quorate.simulator.invariant.Invariants#all] creates them for one group.
package io.quorate.simulator.invariant;
