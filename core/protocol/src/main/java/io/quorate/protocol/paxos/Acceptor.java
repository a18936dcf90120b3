package io.quorate.protocol.paxos;

import io.quorate.protocol.Effect;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.paxos.PaxosMessage.Accept;
import io.quorate.protocol.paxos.PaxosMessage.Accepted;
import io.quorate.protocol.paxos.PaxosMessage.Prepare;
import io.quorate.protocol.paxos.PaxosMessage.Promise;
import io.quorate.protocol.paxos.PaxosMessage.Rejected;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Promises numbers and accepts proposals. Both are durable before the acceptor answers (§2.5).
///
/// P1a: an acceptor accepts a proposal numbered `n` if and only if it has not promised a higher
/// number. An acceptance also promises its own number. In the paper an acceptor that has accepted
/// `n` without Prepare `n` may still accept lower numbers, but then it would have to remember more
/// than one proposal.
public final class Acceptor {
  private final Learners learners;
  private ProposalNumber promised;
  private Optional<Proposal> accepted;

  /// @param state what its disk holds
  public Acceptor(Learners learners, PaxosState state) {
    this.learners = learners;
    this.promised = state.promised();
    this.accepted = state.accepted();
  }

  /// Phase 1b: "If an acceptor receives a prepare request with number n greater than that of any
  /// prepare request to which it has already responded". A duplicate gets no second answer.
  public List<Effect> receive(NodeId proposer, Prepare request) {
    ProposalNumber number = request.number();
    if (promised.isAbove(number)) {
      return reject(proposer, number);
    }
    if (promised.equals(number)) {
      return List.of();
    }
    promised = number;
    Effect answer = new Effect.Send(proposer, new Promise(number, accepted));
    return List.of(new PaxosWrite.Promised(number).then(List.of(answer)));
  }

  /// Phase 2b: "it accepts the proposal unless it has already responded to a prepare request having
  /// a number greater than n".
  public List<Effect> receive(NodeId proposer, Accept request) {
    Proposal proposal = request.proposal();
    if (promised.isAbove(proposal.number())) {
      return reject(proposer, proposal.number());
    }
    promised = proposal.number();
    accepted = Optional.of(proposal);
    List<Effect> answers = new ArrayList<>();
    for (NodeId learner : learners.distinguished()) {
      answers.add(new Effect.Send(learner, new Accepted(proposal)));
    }
    return List.of(new PaxosWrite.Accepted(proposal).then(answers));
  }

  /// Safety does not need this answer. It tells the proposer to give up (§2.2, end).
  private List<Effect> reject(NodeId proposer, ProposalNumber number) {
    return List.of(new Effect.Send(proposer, new Rejected(number, promised)));
  }

  public ProposalNumber promised() {
    return promised;
  }

  public Optional<Proposal> accepted() {
    return accepted;
  }
}
