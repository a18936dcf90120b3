/// Write-once registers: the first value that is chosen for a register stays forever, and every
/// proposer and reader gets that value. Each register is an instance of Basic Paxos.
///
/// They are for programs that embed a node and need a few values that are agreed without a leader.
/// Servers have none, and keep such values in groups with a log.
///
/// [io.quorate.runtime.register.RegisterReplica] hosts a group of registers on one node; clients
/// use [io.quorate.runtime.Registers]. Reads are linearizable. This package uses no sockets or
/// files.
package io.quorate.runtime.register;
