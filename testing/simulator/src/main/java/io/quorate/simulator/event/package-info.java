/// Discrete-event simulation, shared by all simulated worlds: whole clusters
/// ([io.quorate.simulator.world]), one distributed transaction ([io.quorate.simulator.commit]) and
/// the scaling measurements ([io.quorate.simulator.scaling]).
///
/// An [io.quorate.simulator.event.EventQueue] is the virtual time. A
/// [io.quorate.simulator.event.Transport] delivers messages under
/// [io.quorate.simulator.event.NetworkConditions], an [io.quorate.simulator.event.Alarm] runs a
/// node when it has asked for it, and a [io.quorate.simulator.event.Trace] records what happened.
/// This package does not know what runs at either end of a message.
package io.quorate.simulator.event;
