package io.quorate.server.members.change;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.MemberDriver;
import io.quorate.runtime.MemberSteps;
import io.quorate.runtime.Outcome;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.PlacementSettings;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The goal of a group: the members that the [ClusterState] lists for it.
final class ListedMembers implements MemberDriver.Goal {
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final KeyspaceEntry entry;
  private final List<Member> members;
  private final PlacementSettings settings;

  /// @param entry the group's row in the present `state`
  ListedMembers(
      Group<ClusterState, ClusterAnswer> cluster, ClusterState state, KeyspaceEntry entry) {
    this.cluster = cluster;
    this.entry = entry;
    this.members = state.members();
    this.settings = state.placementSettings();
  }

  @Override
  public Configuration wantedFor(Configuration current) {
    return wantedFor(current, entry, settings, members);
  }

  /// The configuration that the policy of a group asks for. Pure.
  static Configuration wantedFor(
      Configuration current,
      KeyspaceEntry entry,
      PlacementSettings settings,
      List<Member> members) {
    SortedSet<NodeId> chosenVoters = entry.chosenVoters(settings);
    if (chosenVoters.isEmpty()) {
      return wantedFor(current, members);
    }
    List<NodeId> all = ids(members.stream());
    List<NodeId> chosen = chosenVoters.stream().filter(all::contains).toList();
    return MemberSteps.ofVoters(
        withoutRemovedVoters(current, all).orElse(chosen.isEmpty() ? current.voters() : chosen),
        entry.placement().isEverywhere() ? all : chosen);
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
    return state
        .catalogue()
        .ofGroup(entry.group())
        .map(latest -> new ListedMembers(cluster, state, latest));
  }
}
