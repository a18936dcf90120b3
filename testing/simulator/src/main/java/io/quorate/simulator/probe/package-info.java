/// Coverage of rare events. A simulation that never reaches them proves little about them. A
/// [io.quorate.simulator.probe.Probe] names such an event, and a
/// [io.quorate.simulator.probe.ProbeCounter] detects it from outside the nodes.
package io.quorate.simulator.probe;
