/// Paxos Commit (Gray and Lamport, "Consensus on Transaction Commit"): each participant's vote is
/// an instance of Basic Paxos of its own, with [io.quorate.protocol.paxos]'s agents, on acceptors
/// that all instances share. A transaction is committed if all instances have chosen Yes.
///
/// Only the participant proposes in round 0 of its instance. It sends its vote to the acceptors
/// directly, not through the coordinator. An acceptor makes all votes durable together, and tells
/// the coordinator in one message. If a coordinator, the owner or another, has waited for too long,
/// it begins a round in the instances that have not chosen, and proposes No if it is free to. So no
/// participant is blocked while a majority of the acceptors and one coordinator are running.
///
/// Differs from the paper in that votes go to all 2F+1 acceptors instead of F+1: that takes more
/// messages, and no timeout if an acceptor is down.
package io.quorate.simulator.commit.paxoscommit;
