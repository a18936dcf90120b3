package io.quorate.protocol.multipaxos;

import io.quorate.protocol.leadership.EngineRole;

/// What a node does as a proposer at the moment. It accepts and learns in every role ([Acceptor],
/// [Learner]). Messages reach a proposer in the promised ballot only; [MultiPaxos] handles the
/// others.
///
/// | from \ to | follower | pre-voting | preparing | leader |
/// | --- | --- | --- | --- | --- |
/// | follower | another leader, higher ballot | election timer | asked by the leader | - |
/// | pre-voting | leader heard, higher ballot | timer again | a prepare quorum hears no leader | - |
/// | preparing | leader heard, higher ballot, too far behind | timer | - | a prepare quorum promised |
/// | leader | a quorum in a higher ballot, quorum lost, no vote | - | members changed, a higher ballot exists | - |
sealed interface Proposer extends EngineRole<MultiPaxosMessage>
    permits Follower, PreVoting, Preparing, Leader {}
