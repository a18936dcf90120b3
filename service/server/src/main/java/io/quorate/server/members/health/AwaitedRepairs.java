package io.quorate.server.members.health;

import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.Placement;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.members.facts.ClusterView;
import io.quorate.server.members.facts.GroupView;
import io.quorate.server.members.facts.OwnVoters;
import io.quorate.server.members.placement.Obstacle;
import io.quorate.server.members.placement.Planner;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The groups that lack a voter, for whose repair a server that has just started stays unready. A
/// rolling replacement would otherwise take their next voter, wherever the repair goes.
///
/// The wait has no limit while the [Planner] has a move, or moves are paused. It ends for a group
/// that cannot be repaired. One unready member stops a rollout, so a server that has started with
/// its data leaves the wait to one that has waited longer: a restart of all does not leave all
/// unready.
///
/// Thread-safe, except for [#review], which runs on the node's thread.
final class AwaitedRepairs {
  private static final Logger LOG = LoggerFactory.getLogger(AwaitedRepairs.class);

  private final ClusterState state;
  private final Function<KeyspaceEntry, List<NodeId>> ownVoters;
  private final boolean hasStartedEmpty;
  private final long startNanos;

  /// Since when each group has been beyond repair.
  private final Map<Long, Long> stuckSinceNanos = new HashMap<>();

  private final Set<Long> abandoned = ConcurrentHashMap.newKeySet();
  private volatile Map<Long, Obstacle> obstacles = Map.of();
  private volatile boolean isLeftToOther;

  /// @param ownVoters of this server's replica of one of the cluster's own groups
  AwaitedRepairs(
      ClusterState state,
      Function<KeyspaceEntry, List<NodeId>> ownVoters,
      boolean hasStartedEmpty,
      long startNanos) {
    this.state = state;
    this.ownVoters = ownVoters;
    this.hasStartedEmpty = hasStartedEmpty;
    this.startNanos = startNanos;
  }

  /// Needs no poll, so an ordinary start waits for none.
  List<KeyspaceEntry> groups() {
    List<Member> members = state.members();
    long able =
        members.stream()
            .filter(member ->
                member.hasStarted() && !member.learner() && !state.isDraining(member.id()))
            .count();
    return state.catalogue().groups().stream()
        .filter(entry -> !isLeftToOther && !abandoned.contains(entry.group()))
        .filter(entry ->
            entry.isTenant()
                ? lacksReplica(entry.placement(), able)
                : lacksOwnVoter(entry, members, able))
        .toList();
  }

  /// A move that only adds a replica names its target before that has any data.
  private boolean lacksReplica(Placement placement, long ableMembers) {
    return !placement.isEverywhere()
        && (placement.members().size() < Math.min(placement.replicas(), ableMembers)
            || (placement.isMoving() && placement.leaving().isEmpty())
            || Stream.concat(placement.members().stream(), placement.leaving().stream())
                .anyMatch(member -> state.hasRemoved(member.value())));
  }

  /// Without chosen voters, each member waits for its own vote.
  private boolean lacksOwnVoter(KeyspaceEntry entry, List<Member> members, long ableMembers) {
    PlacementSettings settings = state.placementSettings();
    int wanted = OwnVoters.countByZones(settings, members);
    return entry.limitsVoters(settings)
        && ownVoters.apply(entry).stream().filter(voter -> !state.hasRemoved(voter.value())).count()
            < (wanted == OwnVoters.ALL ? ableMembers : Math.min(wanted, ableMembers));
  }

  /// Zero if this server waits for no group.
  Duration waitedAt(long nowNanos) {
    return groups().isEmpty() ? Duration.ZERO : Duration.ofNanos(nowNanos - startNanos);
  }

  /// Names the group with the gravest obstacle, and the way out.
  Optional<String> describe() {
    List<KeyspaceEntry> lacking = groups();
    return lacking.stream()
        .max(Comparator.comparing(this::obstacleOf))
        .map(worst ->
            "this member waits for the groups that lack a replica (%d), such as %s, where %s: %s%s, and stop no other member before"
                .formatted(
                    lacking.size(),
                    worst.title(),
                    obstacleOf(worst).cause(),
                    obstacleOf(worst).nextStep(),
                    worst.isTenant() ? " (or lower its --replicas)" : ""));
  }

  private Obstacle obstacleOf(KeyspaceEntry entry) {
    return obstacles.getOrDefault(entry.group(), Obstacle.MOVE);
  }

  /// Ends the waits that a new view shows to be in vain.
  void review(ClusterView view, long nowNanos) {
    Duration waited = Duration.ofNanos(nowNanos - startNanos);
    Set<Long> lacking = groups().stream().map(KeyspaceEntry::group).collect(Collectors.toSet());
    Planner planner = new Planner(view);
    Map<Long, Obstacle> found = new HashMap<>();
    for (GroupView group : view.groups()) {
      if (lacking.contains(group.number())) {
        Obstacle obstacle = planner.obstacleTo(group).orElse(Obstacle.MOVE);
        found.put(group.number(), obstacle);
        review(group, obstacle, view, nowNanos);
      }
    }
    obstacles = found;
    isLeftToOther =
        isLeftToOther
            || (!hasStartedEmpty
                && view.members().stream()
                    .anyMatch(other -> other.health().awaitsRepairsFor().compareTo(waited) > 0));
  }

  /// An observer that is cut off sees no majority anywhere, which says nothing about the groups.
  private void review(GroupView group, Obstacle obstacle, ClusterView view, long nowNanos) {
    Optional<Duration> patience = patience(obstacle).filter(_ -> !view.isCutOff());
    if (patience.isEmpty()) {
      stuckSinceNanos.remove(group.number());
    } else if (nowNanos - stuckSinceNanos.computeIfAbsent(group.number(), _ -> nowNanos)
        >= patience.get().toNanos()) {
      abandoned.add(group.number());
      LOG.warn(
          "{} lacks a replica and cannot be repaired, because {}: {}. This member does not wait for it; run 'quorate member safe-to-stop' before you stop another",
          group.name(),
          obstacle.cause(),
          obstacle.nextStep());
    }
  }

  /// How long an obstacle must last to count as permanent; empty if it never does. A group without
  /// a majority has stopped anyway.
  private Optional<Duration> patience(Obstacle obstacle) {
    return switch (obstacle) {
      case MOVE, OTHER_MOVES, PAUSE -> Optional.empty();
      case MAJORITY_AT_RISK, RECEIVER_DOWN, NO_ROOM, NO_RECEIVER, DAMAGE, NO_LEADER ->
          Optional.of(state.placementSettings().replaceAfter());
      case NO_MAJORITY -> Optional.of(Duration.ofNanos(Readiness.LEADERLESS_NANOS_MAX));
    };
  }
}
