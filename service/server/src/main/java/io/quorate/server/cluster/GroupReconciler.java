package io.quorate.server.cluster;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Adapts the configuration of one group to the member list in [ClusterState]. Only the leader of
/// the group acts. If it fails, its successor continues, so a crash never leaves a change half
/// done.
///
/// A new voter is first added as a learner, and becomes a voter when it has caught up with the log.
/// A server that was added but not started yet therefore does not weaken the quorum.
///
/// A change is postponed while too few of the future voters are available: the current members can
/// still serve the group, the future ones could not.
///
/// Members never return to an earlier state, even if leaders change in between. The leader
/// remembers the commit index of the group, then reads the member list linearizably, then proposes
/// the new configuration for exactly that commit index. If another leader has changed the
/// configuration with a newer list in the meantime, the group refuses the proposal.
///
/// Used on the node's thread.
final class GroupReconciler {
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final Group<?, ?> group;
  private boolean isChanging;

  /// Selects which of the future voters is tried next.
  private int attempts;

  /// The version of the member list after which this replica was known to be up to date.
  private long currentAt = -1;

  private boolean isReading;

  GroupReconciler(Group<ClusterState, ClusterAnswer> cluster, Group<?, ?> group) {
    this.cluster = cluster;
    this.group = group;
  }

  /// Starts the next step if one is due. Called periodically.
  ///
  /// @param members the members as known by this replica of the cluster state
  void advance(List<Member> members) {
    Engine.Status basis = group.status().engine();
    if (isChanging || !basis.leads() || members.isEmpty() || !isSettled(basis)) {
      return;
    }
    next(basis.configuration(), members)
        .ifPresent(target -> {
          isChanging = true;
          var _ =
              group
                  .objectionTo(target, basis.commitIndex(), true)
                  .thenAccept(objection -> {
                    if (isNone(objection)) {
                      confirm(target, basis);
                    } else {
                      attempts++;
                      isChanging = false;
                    }
                  });
        });
  }

  /// Whether this replica knows the group's configuration of a time after this member list. A
  /// replica that is behind may still have the members from before the removed one was added, and
  /// these can be the same as now. Reads linearizably to find out.
  ///
  /// A server that the group has removed cannot read any more, and does not need to.
  boolean isCurrent(MemberList memberList) {
    Engine.Status status = group.status().engine();
    if (memberList.removed().isEmpty()
        || currentAt >= memberList.version()
        || !status.configuration().isMember(status.self())) {
      return true;
    }
    if (!isReading) {
      isReading = true;
      group.query(
          Consistency.LINEARIZABLE,
          _ -> true,
          outcome -> {
            isReading = false;
            if (outcome instanceof Outcome.Done<?>) {
              currentAt = memberList.version();
            }
          });
    }
    return false;
  }

  /// Whether the active configuration is committed and not joint.
  static boolean isSettled(Engine.Status status) {
    return status.configurationIndex() <= status.commitIndex() && !status.configuration().isJoint();
  }

  /// Whether the group has exactly these members, and every member that should vote is a voter.
  static boolean isReconciled(Group<?, ?> group, List<Member> members) {
    Engine.Status status = group.status().engine();
    return isSettled(status) && isComplete(status.configuration(), members);
  }

  static boolean isComplete(Configuration current, List<Member> members) {
    return !current.equals(Configuration.UNKNOWN)
        && withMembers(current, members).equals(current)
        && current.voters().containsAll(voters(members));
  }

  /// Reads the member list linearizably and continues only if it still requires the same change.
  private void confirm(Configuration target, Engine.Status basis) {
    cluster.query(
        Consistency.LINEARIZABLE,
        ClusterState::members,
        outcome -> {
          if (outcome instanceof Outcome.Done<List<Member>>(var members, _)
              && next(basis.configuration(), members).filter(target::equals).isPresent()) {
            change(target, basis);
          } else {
            isChanging = false;
          }
        });
  }

  private void change(Configuration target, Engine.Status basis) {
    var _ =
        group.changeMembers(target, basis.commitIndex(), true).thenRun(() -> isChanging = false);
  }

  static boolean isNone(Outcome<Optional<ChangeRefused.Reason>> objection) {
    return objection instanceof Outcome.Done<Optional<ChangeRefused.Reason>>(var reason, _)
        && reason.isEmpty();
  }

  /// The next configuration of the group, or empty if it is up to date. First all members are added
  /// or removed, then learners become voters one at a time. If the leader objects to one of them,
  /// the next attempt tries another.
  private Optional<Configuration> next(Configuration current, List<Member> members) {
    Configuration complete = withMembers(current, members);
    if (!complete.equals(current)) {
      return Optional.of(complete);
    }
    List<NodeId> waiting = new ArrayList<>(voters(members));
    waiting.removeAll(current.voters());
    return waiting.isEmpty()
        ? Optional.empty()
        : Optional.of(withVoter(current, waiting.get(Math.floorMod(attempts, waiting.size()))));
  }

  /// Exactly these members, where new ones are learners for now. If no voter would remain, the
  /// current ones stay until one of the learners can replace them.
  static Configuration withMembers(Configuration current, List<Member> members) {
    List<NodeId> remaining = new ArrayList<>(voters(members));
    remaining.retainAll(current.voters());
    List<NodeId> voters = remaining.isEmpty() ? List.copyOf(current.voters()) : remaining;
    List<NodeId> learners =
        members.stream()
            .map(member -> new NodeId(member.id()))
            .filter(id -> !voters.contains(id))
            .toList();
    return Configuration.of(voters).withLearners(learners);
  }

  static Configuration withVoter(Configuration current, NodeId learner) {
    List<NodeId> voters = new ArrayList<>(current.voters());
    voters.add(learner);
    List<NodeId> learners = new ArrayList<>(current.learners());
    learners.remove(learner);
    return Configuration.of(voters).withLearners(learners);
  }

  private static List<NodeId> voters(List<Member> members) {
    return members.stream()
        .filter(member -> !member.learner())
        .map(member -> new NodeId(member.id()))
        .toList();
  }
}
