/// The faults of a simulated cluster. Each [io.quorate.simulator.fault.Fault] is a value that says
/// what happens when it begins and ends. A [io.quorate.simulator.fault.ScheduledFault] adds the
/// time. A [io.quorate.simulator.fault.FaultKind] draws faults at random.
///
/// Any list of faults is a valid input, so faults can be compared, stored, removed and combined.
package io.quorate.simulator.fault;
