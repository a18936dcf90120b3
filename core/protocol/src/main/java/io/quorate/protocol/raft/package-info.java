/// Raft, after "In Search of an Understandable Consensus Algorithm" (extended version; sections are
/// cited as Raft §5.4.2) and Ongaro's thesis, with pre-vote and check-quorum.
///
/// Start reading at [io.quorate.protocol.raft.Raft], then the roles: `Follower`, `PreCandidate`,
/// `Candidate`, `Leader`. What they share with Multi-Paxos is in `leadership`. `Peer` is a leader's
/// view of another server, and `RaftLog` is the log. Membership changes are in `Leader` and
/// `ChangeRules`, majorities in [io.quorate.protocol.Configuration].
///
/// Invariants, which are always checked and fail with an [io.quorate.bytes.InvariantViolation]: one
/// leader per term; committed entries are never replaced; a commit index is never beyond the log;
/// an acknowledgement is never beyond the leader's log.
///
/// Intended differences from the paper:
///
/// - Heartbeats are separate messages, so that their answers wait for no disk.
/// - A rejection carries a hint that skips whole terms.
/// - An entry may be committed before it is durable at the leader itself.
/// - A change of one voter needs no joint configuration.
/// - A leader that is removed asks another server to take over.
/// - The answer of a removed server does not depose the leader.
package io.quorate.protocol.raft;
