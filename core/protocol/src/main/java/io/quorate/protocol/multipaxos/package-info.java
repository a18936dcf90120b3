/// Multi-Paxos, after Lamport's "Paxos Made Simple" (2001), of which sections are cited, with what
/// "Paxos Made Live" (Chandra, Griesemer and Redstone 2007) and "Paxos Made Moderately Complex"
/// (van Renesse and Altinbuken 2015) add to make a log of it.
///
/// Start reading at [io.quorate.protocol.multipaxos.MultiPaxos]. Every node is an `Acceptor` and a
/// `Learner`. As a `Proposer` it is a `Follower`, `PreVoting`, `Preparing` or a `Leader`. What
/// these share with Raft is in `leadership`. `Peer` is a leader's view of another node.
/// `SafeValues` is the rule that makes Paxos safe; it, `Preparing` and `Learner` explain themselves
/// with examples. `Quorums` has the sizes of quorums.
///
/// Invariants, which are always checked and fail with an [io.quorate.bytes.InvariantViolation]: one
/// leader per ballot; one value per ballot and slot; a chosen value is never replaced.
///
/// The differences from Raft are those of the papers: any node may become leader, even if it lacks
/// part of the log, and proposes again what it finds; slots are accepted and chosen independently,
/// in any order; an acceptance says nothing about earlier slots. What Paxos leaves open is the same
/// as in Raft: a node that hears a leader promises no other ballot, and heartbeats confirm reads.
package io.quorate.protocol.multipaxos;
