/// Simulates processes that broadcast values in one order, under random faults, and checks what a
/// primary and its backups need: a process receives a change of the state after all changes on
/// which it depends.
///
/// A [io.quorate.simulator.broadcast.BroadcastSimulation] runs any protocol of the scenarios. A
/// [io.quorate.simulator.broadcast.BroadcastRule] judges the history of the run. Virtual time and
/// the delivery of messages are those of [io.quorate.simulator.event].
package io.quorate.simulator.broadcast;
