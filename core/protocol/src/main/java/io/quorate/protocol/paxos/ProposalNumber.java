package io.quorate.protocol.paxos;

import io.quorate.protocol.NodeId;

/// The number of a proposal, ordered by round and then by node. Written like `3.1`: round 3 of node
/// 1. No two proposals have the same number, because a node uses only its own numbers, each of them
///    once ([Proposer]).
///
/// A proposer's first round is 1. If only one proposer may use round 0, it needs no phase 1 for
/// that, since no proposal with a lower number can have been accepted. Participants of Paxos Commit
/// vote in this way.
public record ProposalNumber(long round, NodeId node) implements Comparable<ProposalNumber> {
  /// Below the number of every proposal. The promise of a new acceptor.
  public static final ProposalNumber NONE = new ProposalNumber(0, new NodeId(0));

  public ProposalNumber {
    if (round < 0) {
      throw new IllegalArgumentException("a round must not be negative: " + round);
    }
  }

  @Override
  public int compareTo(ProposalNumber other) {
    return round != other.round ? Long.compare(round, other.round) : node.compareTo(other.node);
  }

  public boolean isAbove(ProposalNumber other) {
    return compareTo(other) > 0;
  }

  @Override
  public String toString() {
    return equals(NONE) ? "nothing" : round + "." + node;
  }
}
