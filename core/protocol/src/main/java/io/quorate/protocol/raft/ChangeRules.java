package io.quorate.protocol.raft;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Event.ChangeRefused.Reason;
import io.quorate.protocol.Input.ChangeMembers;
import io.quorate.protocol.leadership.ConfigurationHistory;
import java.util.Optional;

/// When a leader may begin to change the members (Raft §6, thesis §4.1), and when that would be
/// unwise.
final class ChangeRules {
  private final Raft raft;
  private final Leader leader;

  ChangeRules(Raft raft, Leader leader) {
    this.raft = raft;
    this.leader = leader;
  }

  Optional<Reason> objectionTo(ChangeMembers change) {
    if (!hasCommittedInTerm()) {
      return Optional.of(Reason.NO_COMMIT_IN_TERM);
    }
    if (isChanging()) {
      return Optional.of(Reason.CHANGE_UNDER_WAY);
    }
    if (raft.log().configurations().inForce().index() > change.basis()) {
      return Optional.of(Reason.MEMBERS_CHANGED);
    }
    Configuration target = change.target();
    if (target.voters().isEmpty()) {
      return Optional.of(Reason.NO_VOTER);
    }
    if (target.voters().stream().anyMatch(leader::isLearnerBehind)) {
      return Optional.of(Reason.LEARNER_BEHIND);
    }
    if (change.strict() && !target.isQuorum(leader::isAvailable)) {
      return Optional.of(Reason.QUORUM_AT_RISK);
    }
    return Optional.empty();
  }

  /// Ongaro's correction of 2015 ("bug in single-server membership changes", raft-dev). Before a
  /// leader has committed an entry of its own term, a change by an earlier leader may still be
  /// committed, by a majority that shares no voter with one of this leader's next configuration.
  private boolean hasCommittedInTerm() {
    RaftLog log = raft.log();
    return log.termAt(log.commit()) == raft.term();
  }

  private boolean isChanging() {
    ConfigurationHistory.Entry current = raft.log().configurations().inForce();
    return current.configuration().isJoint() || current.index() > raft.log().commit();
  }
}
