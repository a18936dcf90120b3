package io.quorate.server.members.health;

import io.quorate.api.keyspace.MigrationState;
import io.quorate.bytes.DurationText;
import io.quorate.bytes.SizeText;
import io.quorate.protocol.NodeId;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.members.facts.ClusterView;
import io.quorate.server.members.facts.Finding;
import io.quorate.server.members.facts.Finding.Kind;
import io.quorate.server.members.facts.GroupView;
import io.quorate.server.members.facts.MemberFacts;
import io.quorate.server.members.facts.MemberHealth.Replica;
import io.quorate.server.members.placement.Obstacle;
import io.quorate.server.members.placement.Planner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The findings about one group. Pure.
///
/// @param planner the [Planner#forecast] of the view
record GroupRules(ClusterView view, Planner planner, GroupView group) {
  /// From this part of its quota on, a keyspace is near it.
  private static final double NEAR_QUOTA = 0.8;

  private static final String RECOVER_QUORUM =
      "stop all and run 'quorate recover-quorum --data-dir DIR --compare OTHERS'";

  List<Finding> findings() {
    Stream<Optional<Finding>> replication =
        group.leader().isEmpty()
            ? Stream.of(outage())
            : Stream.of(underReplication(), lag(), slowness());
    return Stream.concat(
            replication,
            Stream.of(divergence(), migration().or(this::restoring), hold(), quota(), zoneRisk()))
        .flatMap(Optional::stream)
        .toList();
  }

  private boolean isClusterState() {
    return group.number() == Keyspaces.CLUSTER_GROUP;
  }

  private Optional<Finding> outage() {
    return isElecting()
        ? Optional.empty()
        : Optional.of(group.hasMajority() ? noLeader() : noMajority());
  }

  /// Whether a keyspace is just being created or handed over: all of its members are up, and none
  /// has been without a leader for an election timeout. The cluster's own groups get no such time,
  /// so a cluster that has just started does not count as healthy.
  private boolean isElecting() {
    return !group.entry().isInitial()
        && !group.replicas().isEmpty()
        && group.replicas().values().stream().allMatch(replica -> replica.behind().isZero())
        && group.configuration().allVoters().stream().allMatch(view::answers);
  }

  private Finding noMajority() {
    String sentence =
        "%s has no majority: %d of %d voters answer %s"
            .formatted(
                group.name(),
                group.presentVoters(),
                group.configuration().voters().size(),
                view.nameOf(view.observer()));
    if (view.isCutOff() && !isClusterState()) {
      return Finding.of(
          Kind.UNCHECKED,
          group,
          sentence + ", which may be cut off itself",
          "ask another member, too");
    }
    return Finding.of(
        Kind.NO_MAJORITY,
        group,
        sentence,
        "start %s or check the network, or if they are lost, %s"
            .formatted(
                view.namesOf(
                    group.configuration().allVoters().stream().filter(id -> !group.isPresent(id))),
                (group.keyspace().isEmpty() || !view.clusterState().hasMajority())
                    ? RECOVER_QUORUM
                    : "see 'quorate keyspace restore --help'"));
  }

  private Finding noLeader() {
    return Finding.of(
        Kind.NO_LEADER,
        group,
        group.name() + " has no leader, although a majority of its voters answers",
        Kind.NO_LEADER.nextStep());
  }

  private Optional<Finding> underReplication() {
    long unseen =
        group.voters().stream()
            .filter(id -> !group.isPresent(id) && view.isBehindBrokenLink(id))
            .count();
    if (!group.isUnderReplicated() || group.presentVoters() + unseen >= group.wantedCount()) {
      return Optional.empty();
    }
    List<String> steps = new ArrayList<>();
    String down =
        view.namesOf(
            group.wantedVoters().stream()
                .filter(id ->
                    view.member(id)
                        .filter(each -> each.isMissing() && !each.isDraining())
                        .isPresent()));
    if (!down.isEmpty()) {
      steps.add("start " + down);
    }
    if (!group.hasMajority()) {
      steps.add("check the network"); // its leader has not stepped down yet, but can change nothing
    } else if (group.placement().replicas() == 0) {
      steps.add(
          down.isEmpty() ? "wait for the change of the members" : "use 'quorate member remove'");
    } else {
      steps.add(planner.obstacleTo(group).orElse(Obstacle.MOVE).nextStep());
    }
    return finding(
        Kind.UNDER_REPLICATED,
        "%s has %d of %d voters"
            .formatted(group.name(), group.presentVoters(), group.wantedCount()),
        String.join(", or ", steps));
  }

  private Optional<Finding> lag() {
    return describe(
            replica -> !replica.behind().isZero(),
            replica ->
                (replica.leader().isEmpty()
                        ? "no leader"
                        : "%,d entries".formatted(replica.lagEntries()))
                    + " for "
                    + DurationText.of(replica.behind()))
        .flatMap(replicas ->
            finding(
                Kind.LAGGING,
                "%s is behind on %s".formatted(group.name(), replicas),
                Kind.LAGGING.nextStep()));
  }

  private Optional<Finding> slowness() {
    return describe(
            replica -> !replica.slowBroadcast().isZero(),
            replica -> DurationText.of(replica.slowBroadcast()))
        .flatMap(replicas ->
            finding(
                Kind.SLOW,
                "%s needs more than a tenth of the election timeout to reach a majority from %s"
                    .formatted(group.name(), replicas),
                Kind.SLOW.nextStep()));
  }

  /// Such as `n1 (7 ms), n2 (9 ms)`; empty if no replica has the trouble. A stalled member has a
  /// finding that says more.
  private Optional<String> describe(
      Predicate<Replica> hasTrouble, Function<Replica, String> figures) {
    String text =
        group.replicas().entrySet().stream()
            .filter(each -> hasTrouble.test(each.getValue()))
            .filter(each -> !view.isStalled(each.getKey()))
            .map(each ->
                "%s (%s)".formatted(view.nameOf(each.getKey()), figures.apply(each.getValue())))
            .sorted()
            .collect(Collectors.joining(", "));
    return Optional.of(text).filter(_ -> !text.isEmpty());
  }

  private Optional<Finding> divergence() {
    String diverged =
        view.namesOf(
            group.replicas().values().stream()
                .flatMap(replica -> replica.diverged().stream())
                .distinct());
    return diverged.isEmpty()
        ? Optional.empty()
        : finding(
            Kind.DIVERGED,
            "%s has another state on %s than on the other members"
                .formatted(group.name(), diverged),
            Kind.DIVERGED.nextStep());
  }

  /// The restore with which a copy begins keeps no client waiting.
  private Optional<Finding> migration() {
    MigrationState state = group.entry().settings().migration();
    return switch (state.getPhase()) {
      case INCOMING ->
          state.getRevokedRolesCount() > 0
              ? finding(
                  Kind.SWITCHING,
                  "%s is still suspended, and its switch has revoked roles at %s"
                      .formatted(group.name(), state.getPeer()),
                  Kind.SWITCHING.nextStep())
              : finding(
                  Kind.INCOMING,
                  "%s is a copy of %s, and suspended until the switch"
                      .formatted(group.name(), state.getPeer()),
                  Kind.INCOMING.nextStep());
      case LEAVING ->
          finding(
              Kind.SWITCHING,
              "%s is closed for its switch to %s".formatted(group.name(), state.getPeer()),
              Kind.SWITCHING.nextStep());
      case NONE, ARRIVED, LEFT, UNRECOGNIZED -> Optional.empty();
    };
  }

  private Optional<Finding> restoring() {
    return group.entry().isRestoring()
        ? finding(
            Kind.RESTORING,
            group.name() + " is closed until 'quorate keyspace restore' has finished",
            Kind.RESTORING.nextStep())
        : Optional.empty();
  }

  /// A leader that knows of damaged copies reports them as a condition, with more details.
  private Optional<Finding> hold() {
    if (!group.isHeld()
        || view.members().stream()
            .flatMap(member -> member.health().conditions().stream())
            .anyMatch(each -> each.kind() == Kind.HELD && each.group() == group.number())) {
      return Optional.empty();
    }
    return finding(
        Kind.HELD,
        "the move of %s waits, because the copies that would remain are damaged"
            .formatted(group.name()),
        "start its members and wait for the repair, or accept the loss of values with 'quorate keyspace update --force %s'"
            .formatted(group.keyspace().orElse("")));
  }

  /// A replica reports a quota that is reached as a condition.
  private Optional<Finding> quota() {
    return group.replicas().values().stream()
        .max(Comparator.comparingDouble(GroupRules::usedPart))
        .filter(fullest ->
            usedPart(fullest) >= NEAR_QUOTA && !fullest.quota().isReached(fullest.bytes()))
        .flatMap(fullest ->
            finding(
                Kind.NEAR_QUOTA,
                "%s takes %d%% of its quota of %s"
                    .formatted(
                        group.name(),
                        (int) (100 * usedPart(fullest)),
                        SizeText.exact(fullest.quota().bytes())),
                Kind.NEAR_QUOTA.nextStep()));
  }

  private static double usedPart(Replica replica) {
    return (double) replica.bytes() / replica.quota().bytes();
  }

  /// Goes by the voters, whether they are up or not. A cluster within one zone has no such finding.
  private Optional<Finding> zoneRisk() {
    List<String> zones =
        view.members().stream().map(MemberFacts::zone).distinct().sorted().toList();
    String needed =
        zones.stream()
            .filter(
                zone -> !zone.isEmpty() && !group.configuration().isQuorum(id -> !isIn(zone, id)))
            .collect(Collectors.joining(" or "));
    if (zones.size() < 2 || needed.isEmpty() || group.configuration().voters().isEmpty()) {
      return Optional.empty();
    }
    String nextStep = "wait until its voters have moved, and see 'quorate placement show'";
    if (zones.size() < 3 && !zones.contains("")) {
      nextStep = "add a member in a third zone";
    } else if (group.entry().isTenant() && group.placement().replicas() != 3) {
      nextStep =
          "run 'quorate keyspace update %s --replicas 3'".formatted(group.keyspace().orElseThrow());
    }
    return finding(
        Kind.ZONE_RISK,
        "the loss of zone %s would stop %s"
            .formatted(needed, group.name() + (isClusterState() ? ", and with it all logins" : "")),
        nextStep);
  }

  private boolean isIn(String zone, NodeId member) {
    return view.member(member).filter(found -> found.zone().equals(zone)).isPresent();
  }

  private Optional<Finding> finding(Kind kind, String sentence, String nextStep) {
    return Optional.of(Finding.of(kind, group, sentence, nextStep));
  }
}
