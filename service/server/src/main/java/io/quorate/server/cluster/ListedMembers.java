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
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The goal of a group that has a replica on every member of the cluster.
///
/// @param members the member list as this replica of `cluster` knows it
record ListedMembers(Group<ClusterState, ClusterAnswer> cluster, List<Member> members)
    implements MemberDriver.Goal {
  @Override
  public Configuration wantedFor(Configuration current) {
    return wantedFor(current, members);
  }

  /// As in etcd, a removal does not wait for an added member, which may never start. So removed
  /// voters leave before learners are promoted, unless no voter would remain.
  static Configuration wantedFor(Configuration current, List<Member> members) {
    List<NodeId> listedVoters = ids(members.stream().filter(member -> !member.learner()));
    List<NodeId> remainingVoters = listedVoters.stream().filter(current::isVoter).toList();
    boolean removesVoters =
        !remainingVoters.isEmpty() && remainingVoters.size() < current.voters().size();
    return MemberSteps.ofVoters(
        removesVoters
            ? remainingVoters
            : Stream.concat(current.voters().stream(), listedVoters.stream()).distinct().toList(),
        ids(members.stream()));
  }

  private static List<NodeId> ids(Stream<Member> members) {
    return members.map(member -> new NodeId(member.id())).toList();
  }

  @Override
  public void readAgain(Consumer<Optional<MemberDriver.Goal>> reply) {
    cluster.query(
        Consistency.LINEARIZABLE,
        ClusterState::members,
        outcome ->
            reply.accept(
                outcome instanceof Outcome.Done<List<Member>>(var latest, _)
                    ? Optional.of(new ListedMembers(cluster, latest))
                    : Optional.empty()));
  }
}
