/// Basic Paxos, after "Paxos Made Simple" (sections are cited as §2.2). A quorum of acceptors
/// chooses one value, which never changes. The registers of embedded nodes use it, and so does
/// Paxos Commit in the simulator. Servers order their logs by Raft or Multi-Paxos.
///
/// The three agents are [io.quorate.protocol.paxos.Proposer], [io.quorate.protocol.paxos.Acceptor]
/// and [io.quorate.protocol.paxos.Learner]; a [io.quorate.protocol.paxos.PaxosProcess] may be all
/// three. Each of their methods handles an event and returns the effects, in the order in which
/// they must be carried out. The durable state is [io.quorate.protocol.paxos.PaxosState], the
/// result of all [io.quorate.protocol.paxos.PaxosWrite]s.
///
/// Tests check the paper's invariants P1, P2, P2a, P2b and P2c in all states of small groups, and
/// that no number is used twice. A learner that learns two different values fails with an
/// [io.quorate.bytes.InvariantViolation].
///
/// Intended differences from the paper: an acceptance also promises its number; a rejection
/// contains the promised number, and the proposer continues above it.
package io.quorate.protocol.paxos;
