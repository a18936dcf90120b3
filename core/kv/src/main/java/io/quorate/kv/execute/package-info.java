/// Executes commands on the keys, leases, revisions and prepared transactions of a store.
/// [io.quorate.kv.execute.CommandExecution] is the entry point.
package io.quorate.kv.execute;
