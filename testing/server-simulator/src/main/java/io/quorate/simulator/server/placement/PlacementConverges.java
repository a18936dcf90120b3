package io.quorate.simulator.server.placement;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Placement;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Violation;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Without faults and operators, replicas and leaders reach a good placement and stay there.
public final class PlacementConverges {
  private static final Rule CONVERGES = Rule.of(PlacementConverges.class);
  private static final Rule AT_REST = new Rule("PlacementComesToRest");
  private static final Rule RELEASED = new Rule("MovedReplicasAreReleased");
  private static final Rule ZONES = new Rule("ReplicasSpanZones");
  private static final Rule REPLICAS_BALANCED = new Rule("ReplicasAreBalanced");
  private static final Rule LEADERS_BALANCED = new Rule("LeadersAreBalanced");

  /// The planner and the balancer of leaders each act several times in so many election timeouts.
  private static final int REST_TIMEOUTS = 8;

  private static final int OWN_VOTERS_MAX = 5;

  /// The planner accepts this relative difference between the loads of two members.
  private static final double LOAD_TOLERANCE = 0.1;

  /// What must not change at rest.
  private record GroupState(
      long group, Placement placement, Configuration members, Optional<Long> term) {}

  private final CommittedPlacement committed;
  private final World world;

  public PlacementConverges(CommittedPlacement committed, World world) {
    this.committed = committed;
    this.world = world;
  }

  /// Advances the time until the placement is good and has not changed for a while.
  public void await(Duration atMost) {
    Duration deadline = world.time().plus(atMost);
    Optional<Violation> objection;
    do {
      List<GroupState> before = states();
      world.advance(world.settings().electionTimeout().multipliedBy(REST_TIMEOUTS));
      objection =
          states().stream()
              .filter(state -> !before.contains(state))
              .findFirst()
              .map(state -> AT_REST.broken("still changes after %s: %s".formatted(atMost, state)))
              .or(this::objectionAtRest);
    } while (objection.isPresent() && world.time().compareTo(deadline) < 0);
    if (objection.isPresent()) {
      throw objection.get();
    }
  }

  private List<ReplicatedGroup> groups() {
    return world.machine(1).groups().stream().filter(group -> !group.isDropped()).toList();
  }

  private List<GroupState> states() {
    return groups().stream()
        .map(group ->
            new GroupState(
                group.number(), committed.of(group), committed.configuration(group), group.term()))
        .toList();
  }

  private Optional<Violation> objectionAtRest() {
    try {
      groups().forEach(this::checkVoters);
      groups().forEach(this::checkHolders);
      checkBalanceOfReplicas();
      checkBalanceOfLeaders();
      return Optional.empty();
    } catch (Violation violation) {
      return Optional.of(violation);
    }
  }

  /// The other groups are the cluster's own, which are on every member.
  private boolean isTenant(ReplicatedGroup group) {
    return committed
        .catalogue()
        .ofGroup(group.number())
        .filter(KeyspaceEntry::isTenant)
        .isPresent();
  }

  private void checkVoters(ReplicatedGroup group) {
    Placement placement = committed.of(group);
    Configuration configuration = committed.configuration(group);
    List<NodeId> all = committed.members();
    int wanted = isTenant(group) ? placement.replicas() : ownVoters(all);
    int voters = wanted == 0 ? all.size() : Math.min(wanted, all.size());
    CONVERGES.require(
        !placement.isMoving()
            && group.leader().isPresent()
            && configuration.voters().size() == voters
            && Set.copyOf(configuration.members())
                .equals(Set.copyOf(all.stream().filter(placement::isHeldBy).toList())),
        "group %d has the members %s and the leader %s, with %s among %s",
        group.number(),
        configuration,
        group.leader().map(Member::id),
        placement,
        all);
    ZONES.require(
        Zones.count(configuration.voters()) == Math.min(voters, Zones.count(all)),
        "group %d has the voters %s among %s",
        group.number(),
        configuration.voters(),
        all);
    ZONES.require(
        isTenant(group) || Zones.count(all) < 3 || Zones.areAllDispensable(configuration.voters()),
        "one zone has half of the voters %s of group %d",
        configuration.voters(),
        group.number());
  }

  /// Five, unless any five would depend on a zone. Four voters in three zones always do.
  private static int ownVoters(List<NodeId> all) {
    long inPairs =
        all.stream()
            .collect(Collectors.groupingBy(Zones::of, Collectors.counting()))
            .values()
            .stream()
            .mapToLong(size -> Math.min(size, 2))
            .sum();
    return Zones.count(all) < 3 || inPairs >= OWN_VOTERS_MAX ? OWN_VOTERS_MAX : 3;
  }

  private void checkHolders(ReplicatedGroup group) {
    Placement placement = committed.of(group);
    for (Member member : group.healthy()) {
      boolean isStored =
          member.hosted().isPresent()
              || member
                  .machine()
                  .node()
                  .filter(node -> node.unhosted().contains(group.number()))
                  .isPresent();
      RELEASED.require(
          !isStored || placement.isHeldBy(member.id()),
          "node %s still has group %d, with %s: %s",
          member.id(),
          group.number(),
          placement,
          member.status());
    }
  }

  /// Zones may force an imbalance, but not between the members of one zone.
  private void checkBalanceOfReplicas() {
    Map<NodeId, Long> counts =
        countByMember(groups().stream().flatMap(group -> committed.of(group).members().stream()));
    counts.forEach((member, count) ->
        counts.forEach((other, otherCount) ->
            REPLICAS_BALANCED.require(
                !Zones.of(member).equals(Zones.of(other))
                    || count - otherCount <= 1 + LOAD_TOLERANCE * count,
                "the members have these numbers of replicas: %s",
                counts)));
  }

  private void checkBalanceOfLeaders() {
    List<ReplicatedGroup> tenants = groups().stream().filter(this::isTenant).toList();
    Map<NodeId, Long> counts =
        countByMember(tenants.stream().flatMap(group -> group.leader().stream()).map(Member::id));
    for (ReplicatedGroup group : tenants) {
      NodeId leader = group.leader().orElseThrow().id();
      for (NodeId voter : committed.configuration(group).voters()) {
        LEADERS_BALANCED.require(
            counts.getOrDefault(leader, 0L) <= counts.getOrDefault(voter, 0L) + 1,
            "node %s leads group %d instead of node %s; the members lead %s",
            leader,
            group.number(),
            voter,
            counts);
      }
    }
  }

  private Map<NodeId, Long> countByMember(Stream<NodeId> occurrences) {
    Map<NodeId, Long> counts = new TreeMap<>();
    committed.members().forEach(member -> counts.put(member, 0L));
    occurrences.forEach(member -> counts.merge(member, 1L, Long::sum));
    return counts;
  }
}
