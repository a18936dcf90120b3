package io.quorate.protocol.paxos;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Message;
import java.util.Optional;

/// The messages between the agents of one instance. They do not name the instance. A caller with
/// several instances adds the name.
public sealed interface PaxosMessage extends Message {
  /// Phase 1a. A proposer asks an acceptor to accept no proposal with a lower number any more, and
  /// to report what it has accepted.
  record Prepare(ProposalNumber number) implements PaxosMessage {
    @Override
    public String toString() {
      return "Prepare " + number;
    }
  }

  /// Phase 1b. The acceptor promises that.
  ///
  /// @param accepted the proposal with the highest number that it has accepted, which is below
  ///   `number`
  record Promise(ProposalNumber number, Optional<Proposal> accepted) implements PaxosMessage {
    @Override
    public String toString() {
      return "Promise " + number + accepted.map(proposal -> ", accepted " + proposal).orElse("");
    }
  }

  /// Phase 2a. A proposer asks an acceptor to accept a proposal.
  record Accept(Proposal proposal) implements PaxosMessage {
    @Override
    public String toString() {
      return "Accept " + proposal;
    }
  }

  /// Phase 2b. An acceptor reports an accepted proposal to a learner.
  record Accepted(Proposal proposal) implements PaxosMessage {
    @Override
    public String toString() {
      return "Accepted " + proposal;
    }
  }

  /// An acceptor has promised a higher number than that of the request.
  record Rejected(ProposalNumber number, ProposalNumber promised) implements PaxosMessage {
    @Override
    public String toString() {
      return "Rejected " + number + ", promised " + promised;
    }
  }

  /// A distinguished learner informs another learner (§2.3).
  record Chosen(Bytes value) implements PaxosMessage {
    @Override
    public String toString() {
      return "Chosen " + value;
    }
  }
}
