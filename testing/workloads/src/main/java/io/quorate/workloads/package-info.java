/// The workloads of `quorate verify` and `quorate simulate`. Each is a
/// [io.quorate.workloads.Workload] that [io.quorate.workloads.WorkloadKind] lists.
///
/// To be deterministic in a simulation, a workload gets time, threads and connections only from its
/// [io.quorate.workloads.Setup], uses the blocking methods of clients, and does not call them while
/// it holds a lock.
package io.quorate.workloads;
