package io.quorate.simulator.commit.paxoscommit;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.Vote;
import io.quorate.protocol.paxos.Proposal;
import io.quorate.protocol.paxos.ProposalNumber;

/// Votes as values of Paxos instances.
final class Votes {
  static final Bytes YES = Bytes.utf8("yes");
  static final Bytes NO = Bytes.utf8("no");

  private Votes() {}

  /// Only the participant proposes in round 0.
  static Proposal proposal(NodeId participant, Vote vote) {
    return new Proposal(new ProposalNumber(0, participant), vote == Vote.YES ? YES : NO);
  }
}
