package io.quorate.server.cluster;

import io.quorate.protocol.Event.ChangeRefused;
import java.util.List;
import java.util.Optional;

/// The result of a change of the members.
public sealed interface MemberAnswer extends ClusterAnswer {
  /// The change was applied; these are the members after it.
  record Members(List<Member> members) implements MemberAnswer {
    public Members {
      members = List.copyOf(members);
    }
  }

  /// The change was refused by a rule of [MemberList]. Nothing has changed.
  enum Refusal implements MemberAnswer {
    NOT_FOUND,
    /// A current or removed member has this id.
    ID_TAKEN,
    /// Another member has one of these peer addresses.
    ADDRESS_TAKEN,
    TOO_MANY_LEARNERS,
    NOT_A_LEARNER,
    /// After the change too few voters would have started. Only strict changes are refused for
    /// this.
    NOT_ENOUGH_STARTED,
    /// The members have changed since the version on which the command is based.
    CHANGED
  }

  /// The change was refused by the leader of a group. Nothing has changed.
  record Objection(ChangeRefused.Reason reason) implements MemberAnswer {}

  /// The leader of a group keeps the last good copy of its values. Nothing has changed.
  ///
  /// @param why names the keyspace and the members
  record LastCopy(String why, boolean isDamaged) implements MemberAnswer {}

  /// No leader of this group could say in time whether it accepts the change. Nothing has changed.
  record NoLeader(String group) implements MemberAnswer {}

  /// The member is still a member. It will be removed when it has given up its replicas.
  ///
  /// @param groups the names of the groups that still need it
  /// @param obstacle what keeps the replicas from moving, with a remedy
  record Draining(List<String> groups, Optional<String> obstacle) implements MemberAnswer {
    public Draining {
      groups = List.copyOf(groups);
    }
  }

  /// The member list has changed, but some groups have not adopted it in time. They still will.
  ///
  /// @param delays for each such group, what it waits for
  record NotFollowed(List<String> delays) implements MemberAnswer {
    public NotFollowed {
      delays = List.copyOf(delays);
    }
  }
}
