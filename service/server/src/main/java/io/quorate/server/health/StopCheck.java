package io.quorate.server.health;

import io.quorate.protocol.NodeId;
import io.quorate.server.health.Finding.Kind;
import io.quorate.server.health.MemberHealth.Replica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Finds the groups that would have no majority if a member stopped. Pure.
///
/// A voter counts only if it has caught up, since the group cannot commit until it has.
record StopCheck(ClusterView view, MemberView stopped) {

  /// Whether the observer knows all members and keyspaces. Otherwise it cannot check anything.
  static boolean isPossible(ClusterView view) {
    Replica own = view.clusterState().replicas().get(view.observer());
    return own != null && own.isCurrent();
  }

  /// @param excluded keyspaces that may stop
  List<Finding> findings(Collection<String> excluded) {
    List<Finding> findings = new ArrayList<>();
    for (GroupView group : view.groups()) {
      if (needsMember(group) && group.keyspace().filter(excluded::contains).isEmpty()) {
        findings.add(loss(group));
      }
    }
    new MemberRules(view)
        .findings().stream()
            .filter(finding -> finding.kind() == Kind.UNCHECKED)
            .forEach(findings::add);
    return Diagnosis.sorted(findings);
  }

  private boolean needsMember(GroupView group) {
    return group.configuration().isVoter(stopped.id())
        && !stopsNothingMore(group)
        && !group.configuration().isQuorum(voter -> remains(group, voter));
  }

  /// A group that has stopped while the member is down cannot lose anything by that.
  private boolean stopsNothingMore(GroupView group) {
    return stopped.isDown() && group.leader().isEmpty();
  }

  /// A member of release 0.5 counts if it answers.
  private boolean remains(GroupView group, NodeId voter) {
    Replica replica = group.replicas().get(voter);
    boolean isCurrent =
        replica == null
            ? group.unchecked().contains(voter) && view.answers(voter)
            : replica.isCurrent();
    return isCurrent && !voter.equals(stopped.id()) && canWrite(voter);
  }

  private boolean canWrite(NodeId voter) {
    return view.member(voter).stream()
        .flatMap(member -> member.health().conditions().stream())
        .noneMatch(each -> each.kind() == Kind.DISK_FULL || each.kind() == Kind.DISK_STALLED);
  }

  private Finding loss(GroupView group) {
    List<NodeId> voters = group.configuration().allVoters();
    List<NodeId> missing =
        voters.stream()
            .filter(voter -> !voter.equals(stopped.id()) && !remains(group, voter))
            .toList();
    return Finding.of(
        Kind.NO_MAJORITY,
        group,
        "without %s, %s would have %d of %d voters"
            .formatted(
                stopped.name(), group.name(), voters.size() - missing.size() - 1, voters.size()),
        missing.isEmpty()
            ? "give it at least three replicas"
            : "wait for %s to start and catch up".formatted(view.namesOf(missing.stream())));
  }
}
