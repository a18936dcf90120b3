package io.quorate.server.members.change;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.MemberSteps;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// A change of the members that a client requests, and what it means for the configuration of each
/// group.
///
/// @param command creates the command for a given version of the member list
/// @param target the configuration that a group needs after the change, given its current one;
///   empty if no voter would remain
/// @param reached whether the configuration of a group includes the change
record MemberChange(
    LongFunction<MemberCommand.Change> command,
    Function<Configuration, Optional<Configuration>> target,
    Predicate<Configuration> reached) {
  static MemberChange add(Member member, Membership.Rules rules) {
    NodeId added = new NodeId(member.id());
    return new MemberChange(
        basis -> new MemberCommand.Add(basis, member, rules.learnersMax(), rules.strict()),
        current -> Optional.of(MemberSteps.withMember(current, added)),
        now -> now.isMember(added));
  }

  static MemberChange remove(long id, Membership.Rules rules) {
    NodeId removed = new NodeId(id);
    return new MemberChange(
        basis -> new MemberCommand.Remove(basis, id, rules.strict()),
        current -> MemberSteps.without(current, removed),
        now -> !now.isMember(removed));
  }

  /// The groups check only the removal, since a learner costs them no quorum.
  static MemberChange replace(long id, Member successor, Membership.Rules rules) {
    MemberChange removal = remove(id, rules);
    return new MemberChange(
        basis -> new MemberCommand.Replace(basis, id, successor, rules.strict()),
        removal.target,
        removal.reached);
  }

  /// The same change, which is refused if the members have changed since this version.
  MemberChange basedOn(long version) {
    return new MemberChange(_ -> command.apply(version), target, reached);
  }

  /// Changes the peer addresses of a member. They are not part of the groups' configurations.
  static MemberChange move(long id, List<String> peerUrls) {
    return new MemberChange(
        basis -> new MemberCommand.Move(basis, id, peerUrls), Optional::of, _ -> true);
  }

  static MemberChange promote(long id, Membership.Rules rules) {
    NodeId promoted = new NodeId(id);
    return new MemberChange(
        basis -> new MemberCommand.Promote(basis, id, rules.strict()),
        current -> Optional.of(MemberSteps.withVoter(current, promoted)),
        now -> now.isVoter(promoted));
  }
}
