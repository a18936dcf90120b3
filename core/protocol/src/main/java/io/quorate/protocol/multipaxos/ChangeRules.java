package io.quorate.protocol.multipaxos;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Event.ChangeRefused.Reason;
import io.quorate.protocol.Input.ChangeMembers;
import java.util.Optional;

/// When a leader may propose another configuration, and when that would be unwise.
final class ChangeRules {
  private final MultiPaxos paxos;
  private final Leader leader;

  ChangeRules(MultiPaxos paxos, Leader leader) {
    this.paxos = paxos;
    this.leader = leader;
  }

  Optional<Reason> objectionTo(ChangeMembers change) {
    if (paxos.learner().configurations().inForce().index() > change.basis()) {
      return Optional.of(Reason.MEMBERS_CHANGED);
    }
    Configuration target = change.target();
    if (target.voters().isEmpty()) {
      return Optional.of(Reason.NO_VOTER);
    }
    Quorums quorums = paxos.quorums();
    if (!quorums.areValidFor(target)) {
      return Optional.of(Reason.INVALID_QUORUMS);
    }
    if (target.voters().stream().anyMatch(leader::isLearnerBehind)) {
      return Optional.of(Reason.LEARNER_BEHIND);
    }
    if (change.strict()
        && !(quorums.isPrepareQuorum(target, leader::isAvailable)
            && quorums.isAcceptQuorum(target, leader::isAvailable))) {
      return Optional.of(Reason.QUORUM_AT_RISK);
    }
    return Optional.empty();
  }
}
