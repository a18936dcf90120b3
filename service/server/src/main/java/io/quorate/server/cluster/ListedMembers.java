package io.quorate.server.cluster;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.MemberDriver;
import io.quorate.runtime.MemberSteps;
import io.quorate.runtime.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The goal of a group: the members that the [ClusterState] lists for it.
public final class ListedMembers implements MemberDriver.Goal {
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final long group;
  private final List<Member> members;
  private final Placement placement;

  /// Empty if all voting members of the cluster vote in the group.
  private final SortedSet<NodeId> chosenVoters;

  /// @param placement of the group in the present `state`
  public ListedMembers(
      Group<ClusterState, ClusterAnswer> cluster,
      ClusterState state,
      long group,
      Placement placement) {
    this.cluster = cluster;
    this.group = group;
    this.members = state.members();
    this.placement = placement;
    this.chosenVoters =
        state.limitsVotersOf(group) ? state.placementSettings().voters() : placement.members();
  }

  @Override
  public Configuration wantedFor(Configuration current) {
    if (chosenVoters.isEmpty()) {
      return wantedFor(current, members);
    }
    List<NodeId> all = ids(members.stream());
    List<NodeId> chosen = chosenVoters.stream().filter(all::contains).toList();
    return MemberSteps.ofVoters(
        withoutRemovedVoters(current, all).orElse(chosen.isEmpty() ? current.voters() : chosen),
        placement.isEverywhere() ? all : chosen);
  }

  /// The goal of a group in which all voting members vote.
  static Configuration wantedFor(Configuration current, List<Member> members) {
    List<NodeId> listedVoters = ids(members.stream().filter(member -> !member.learner()));
    return MemberSteps.ofVoters(
        withoutRemovedVoters(current, listedVoters)
            .orElseGet(() ->
                Stream.concat(current.voters().stream(), listedVoters.stream())
                    .distinct()
                    .toList()),
        ids(members.stream()));
  }

  /// As in etcd, a removal does not wait for an added member, which may never start. So removed
  /// voters leave before learners are promoted. Empty if none was removed, or none would remain.
  private static Optional<List<NodeId>> withoutRemovedVoters(
      Configuration current, List<NodeId> listed) {
    return Optional.of(listed.stream().filter(current::isVoter).toList())
        .filter(remaining -> !remaining.isEmpty() && remaining.size() < current.voters().size());
  }

  private static List<NodeId> ids(Stream<Member> members) {
    return members.map(member -> new NodeId(member.id())).toList();
  }

  @Override
  public void readAgain(Consumer<Optional<MemberDriver.Goal>> reply) {
    cluster.query(
        Consistency.LINEARIZABLE,
        this::goalIn,
        outcome ->
            reply.accept(
                outcome instanceof Outcome.Done(var latest, _) ? latest : Optional.empty()));
  }

  private Optional<MemberDriver.Goal> goalIn(ClusterState state) {
    Catalogue catalogue = state.catalogue();
    Placement latest =
        catalogue.ofGroup(group).map(KeyspaceEntry::placement).orElse(Placement.EVERYWHERE);
    return catalogue.hasDropped(group)
        ? Optional.empty()
        : Optional.of(new ListedMembers(cluster, state, group, latest));
  }
}
