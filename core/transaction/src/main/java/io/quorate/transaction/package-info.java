/// Transactions over keyspaces: strict serializable, by two-phase commit whose decision is an entry
/// of a replicated log.
///
/// Each keyspace is a participant. Its group's state machine validates reads and holds locks
/// ([io.quorate.kv.Command.Prepare]), so a vote is an entry of the group's log. Each node has one
/// [io.quorate.transaction.Coordinator]. It collects the votes and submits the decision to the
/// decision log, the group of [io.quorate.transaction.DecisionLogMachine].
/// [io.quorate.transaction.ActiveTransaction] shows an example with every message. If a coordinator
/// is lost, [io.quorate.transaction.TransactionRecovery] on other nodes ends its transactions.
///
/// Invariants:
///
/// - No keyspace applies a commit before the decision is in the decision log.
/// - Only a transaction's own coordinator submits a commit to that log. All others submit aborts.
/// - A prepare is submitted once.
/// - Time determines when recovery starts, never the outcome.
package io.quorate.transaction;
