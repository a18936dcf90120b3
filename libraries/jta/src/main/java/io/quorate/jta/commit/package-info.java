/// Atomic commit with a replicated decision.
///
/// [io.quorate.jta.commit.Coordinator] prepares the branches of a transaction, writes the decision
/// and then commits them. [io.quorate.jta.commit.Recovery] finishes what a coordinator has left
/// behind. Both know databases only as [io.quorate.jta.commit.Resource] and
/// [io.quorate.jta.commit.Branch], and the cluster only as [io.quorate.jta.commit.DecisionLog].
///
/// Invariants:
/// - No prepared branch is committed before the decision is durable in the log.
/// - A prepared branch is rolled back only if no decision can be written for it any more: its owner
///   has ended, or has itself given the transaction up.
/// - A decision is deleted only when each of its branches was seen to be committed.
package io.quorate.jta.commit;
