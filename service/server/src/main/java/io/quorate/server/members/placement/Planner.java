package io.quorate.server.members.placement;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.peer.Fitness;
import io.quorate.server.cluster.Placement;
import io.quorate.server.members.facts.ClusterView;
import io.quorate.server.members.facts.GroupView;
import io.quorate.server.members.facts.MemberFacts;
import io.quorate.server.members.facts.Standing;
import io.quorate.server.members.placement.DiskPlan.Headroom;
import io.quorate.server.members.placement.NextStep.Move;
import io.quorate.server.members.placement.NextStep.Reason;
import io.quorate.server.members.placement.NextStep.Wait;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Maps the policy of a group, its configuration and the facts of the members to its [NextStep].
/// Pure. The leader of the cluster state carries the steps out, and any member may compute them to
/// say what a group waits for.
///
/// A move adds a replica on a running member, or exchanges one for it. Replicas become fewer only
/// if the operator asks for fewer, or removes a member that no other can replace. A replica goes
/// only where it [fits][DiskPlan].
///
/// Moves come to rest, because each lowers one of these numbers and raises no earlier one: the
/// replicas that are missing, surplus or to be replaced; the pairs of replicas that share a zone;
/// the replicas on members that are low on space; the sum of the squares of the members' loads.
public final class Planner {
  /// A move for balance needs a difference of so many times the replica's weight. Any factor above
  /// 1 improves the balance; the rest is a margin for weights that vary.
  private static final double WEIGHTS_APART_MIN = 1.5;

  /// Loads that differ by less than this part of the higher one count as equal.
  private static final double LOAD_TOLERANCE = 0.1;

  private record Swap(GroupView group, NodeId source, NodeId target) {
    Move toMove(Reason reason) {
      return new Move(group, with(without(group.members(), source), target), reason);
    }
  }

  private final SortedMap<NodeId, MemberFacts> members = new TreeMap<>();
  private final List<GroupView> groups;

  /// Running moves count as finished, so that the next move does not correct the same imbalance.
  private final Map<NodeId, Double> loads = new HashMap<>();

  private final ClusterView view;
  private final DiskPlan disks;

  /// Why no further move may begin.
  private final Optional<Obstacle> obstacleToNewMoves;

  /// The rules that concern one group, the most urgent one first.
  private final List<Function<GroupView, Optional<Move>>> rules =
      List.of(this::replace, this::resize, this::separateZones);

  public Planner(ClusterView view) {
    this(view, DiskPlan.of(view));
  }

  private Planner(ClusterView view, DiskPlan disks) {
    this.view = view;
    this.disks = disks;
    view.members().stream()
        .filter(member -> !member.isLearner())
        .forEach(member -> members.put(member.id(), member));
    this.groups =
        Stream.concat(
                Stream.of(ownGroups(view)),
                view.groups().stream().filter(group -> group.entry().isTenant()))
            .toList();
    boolean isBusy =
        groups.stream().filter(this::makesProgress).count() >= view.settings().concurrentMoves();
    this.obstacleToNewMoves =
        view.settings().paused()
            ? Optional.of(Obstacle.PAUSE)
            : Optional.of(Obstacle.OTHER_MOVES).filter(_ -> isBusy);
    for (GroupView group : groups) {
      group.members().forEach(member -> loads.merge(member, group.weight(), Double::sum));
    }
  }

  /// Plans for the case that the members that are missing now do not return.
  public static Planner forecast(ClusterView view) {
    return new Planner(
        view.withFacts(
            member -> member.isMissing() ? member.withContact(MemberFacts.Contact.LOST) : member));
  }

  /// The voters of the cluster's own groups are planned like the replicas of one keyspace, which
  /// never moves for balance.
  private static GroupView ownGroups(ClusterView view) {
    SortedSet<NodeId> chosen = view.settings().voters();
    boolean isMoving =
        !chosen.isEmpty() && !chosen.equals(new TreeSet<>(view.clusterState().voters()));
    return view.clusterState()
        .planned(new Placement(view.ownVoters(), chosen, new TreeSet<>(), isMoving, 0, 0), 0);
  }

  /// The members for a new keyspace; fewer than `replicas` if the cluster has too few.
  public SortedSet<NodeId> founders(int replicas) {
    return founders(replicas, new RestoreSize(0, Optional.empty()));
  }

  /// The same for a keyspace that is restored. Prefers the members on which it fits.
  public SortedSet<NodeId> founders(int replicas, RestoreSize restore) {
    Predicate<NodeId> fits = id -> disks.missingBytes(restore, id) == 0;
    Comparator<NodeId> fittestFirst =
        Comparator.comparing(id -> runs(id) ? member(id).fitness() : Fitness.STALLED);
    SortedSet<NodeId> chosen = new TreeSet<>();
    for (int i = 0; i < Math.min(replicas, members.size()); i++) {
      bestReceiver(chosen, chosen, (id, headroom) -> fits.test(id) && disks.keeps(id, headroom))
          .or(() -> bestReceiver(chosen, chosen, (id, _) -> fits.test(id)))
          .or(() -> bestReceiver(chosen, chosen, (_, _) -> true))
          .or(() -> candidates(chosen).min(fittestFirst.thenComparing(preferenceBeside(chosen))))
          .ifPresent(founder -> chosen.add(founder));
    }
    return chosen;
  }

  /// Lets later choices count a keyspace that the view lacks.
  void addEmptyKeyspace(Set<NodeId> holders) {
    holders.forEach(member -> loads.merge(member, 1.0, Double::sum));
  }

  /// The next step of one group of the view. Moves for space and balance are left to [#next].
  public NextStep stepFor(GroupView given) {
    if (!given.isLed()) {
      return new Wait(given, given.hasMajority() ? Obstacle.NO_LEADER : Obstacle.NO_MAJORITY);
    }
    GroupView group = given.entry().isTenant() ? given : groups.getFirst();
    Optional<Move> cancellation = cancel(group);
    if (cancellation.isPresent()) {
      return cancellation.get();
    }
    Optional<Move> move = dueMove(group);
    if (move.isPresent() && group.isStalled()) {
      return new Wait(given, Obstacle.MAJORITY_AT_RISK);
    } else if (move.isPresent()) {
      return obstacleToNewMoves.isPresent()
          ? new Wait(given, obstacleToNewMoves.get())
          : move.get();
    }
    if (given.isHeld()) {
      return new Wait(given, Obstacle.DAMAGE);
    }
    return obstacleWithoutMove(group)
        .<NextStep>map(obstacle -> new Wait(given, obstacle))
        .orElseGet(NextStep.Rest::new);
  }

  private Optional<Move> dueMove(GroupView group) {
    return rules.stream()
        .filter(_ -> isMovable(group))
        .flatMap(rule -> rule.apply(group).stream())
        .findFirst();
  }

  /// The keyspaces that would make a move if the disks were larger.
  public List<GroupView> groupsWithoutRoom() {
    Planner unlimited = new Planner(view, DiskPlan.unlimited());
    return groups.stream()
        .filter(GroupView::isLed)
        .filter(group -> unlimited.dueMove(group).isPresent() && dueMove(group).isEmpty())
        .toList();
  }

  /// The keyspaces whose replicas would not fit on the other members if this one were lost. Those
  /// that have a replica on each running member do not count.
  public List<GroupView> groupsWithoutRoomAfterLossOf(NodeId lost) {
    DiskPlan plan = disks.copy();
    List<GroupView> left = new ArrayList<>();
    for (GroupView group : groups) {
      if (!group.members().contains(lost)) {
        continue;
      }
      List<NodeId> others = candidates(group.members()).toList();
      if (!others.isEmpty()) {
        bestWithRoom(
                others.stream(),
                without(group.members(), lost),
                (id, headroom) -> plan.fits(group, id, headroom))
            .ifPresentOrElse(target -> plan.add(group, target), () -> left.add(group));
      }
    }
    return left;
  }

  /// The disk space that a new replica of a group may need.
  public long fileBytes(GroupView group) {
    return disks.fileBytes(group);
  }

  /// The room that members lack for a new replica of one of the [#groupsWithoutRoom].
  public SortedMap<NodeId, Long> missingBytes(GroupView group) {
    Headroom headroom = obstacleWithoutMove(group).isPresent() ? Headroom.TIGHT : Headroom.AMPLE;
    return shortfalls(candidates(group.members()), id -> disks.missingBytes(group, id, headroom));
  }

  /// The room that the holders of a keyspace lack for its restore; empty if it fits.
  public SortedMap<NodeId, Long> missingBytes(RestoreSize restore, Placement placement) {
    return shortfalls(
        view.members().stream().map(MemberFacts::id).filter(placement::isHeldBy),
        id -> disks.missingBytes(restore, id));
  }

  private static SortedMap<NodeId, Long> shortfalls(
      Stream<NodeId> ids, ToLongFunction<NodeId> missingBytes) {
    SortedMap<NodeId, Long> missing = new TreeMap<>();
    ids.forEach(id -> missing.put(id, missingBytes.applyAsLong(id)));
    missing.values().removeIf(bytes -> bytes == 0);
    return missing;
  }

  /// What a group waits for; empty if it rests.
  public Optional<Obstacle> obstacleTo(GroupView group) {
    return switch (stepFor(group)) {
      case NextStep.Rest() -> Optional.empty();
      case Move _ -> Optional.of(Obstacle.MOVE);
      case Wait(_, var obstacle) -> Optional.of(obstacle);
    };
  }

  /// The groups that still need a draining member, the one with the gravest obstacle first.
  public List<Wait> obstaclesToRemovalOf(NodeId member) {
    List<Wait> waits = new ArrayList<>();
    for (GroupView group : view.groups()) {
      boolean votes = group.configuration().isVoter(member);
      if (!group.entry().chosenVoters(view.settings()).isEmpty()) {
        if (votes || group.wantedVoters().contains(member)) {
          waits.add(new Wait(group, obstacleTo(group).orElse(Obstacle.MOVE)));
        }
      } else if (votes && !group.canShrinkTo(without(Set.copyOf(group.voters()), member))) {
        waits.add(new Wait(group, Obstacle.MAJORITY_AT_RISK));
      }
    }
    waits.sort(Comparator.comparing(Wait::obstacle).reversed());
    return waits;
  }

  /// The most urgent move of all groups. Stops at the first one, since thousands may be due.
  Optional<Move> next() {
    List<GroupView> led = groups.stream().filter(GroupView::isLed).toList();
    Optional<Move> cancellation = first(led, this::cancel);
    if (cancellation.isPresent() || obstacleToNewMoves.isPresent()) {
      return cancellation;
    }
    List<GroupView> movable =
        led.stream()
            .filter(group -> isMovable(group) && !group.isStalled())
            .collect(Collectors.groupingBy(this::spareVoters, TreeMap::new, Collectors.toList()))
            .values()
            .stream()
            .flatMap(List::stream)
            .toList();
    return rules.stream()
        .flatMap(rule -> first(movable, rule).stream())
        .findFirst()
        .or(() -> shed(movable))
        .or(() -> balance(movable));
  }

  /// Whether a step may become due although no member, leader or placement changes.
  boolean awaitsReplicas() {
    return groups.stream()
        .flatMap(group -> obstacleWithoutMove(group).stream())
        .anyMatch(obstacle -> obstacle == Obstacle.MOVE || obstacle == Obstacle.MAJORITY_AT_RISK);
  }

  /// The steps of the cluster's own groups and of each tenant refer to these.
  List<GroupView> groups() {
    return groups;
  }

  private static boolean isMovable(GroupView group) {
    return !group.placement().isMoving() || group.placement().isEverywhere();
  }

  /// Why no rule has a move for a group; empty if it needs none.
  private Optional<Obstacle> obstacleWithoutMove(GroupView group) {
    SortedSet<NodeId> present = group.members();
    int wanted = group.placement().replicas();
    if (group.placement().isMoving()) {
      return Optional.of(Obstacle.MOVE);
    } else if (present.size() == wanted
        && present.stream().noneMatch(id -> member(id).needsReplacement())) {
      return Optional.empty();
    } else if (wanted == 0) {
      return Optional.of(Obstacle.NO_ROOM);
    } else if (present.isEmpty() || present.size() > wanted) {
      return Optional.of(Obstacle.MAJORITY_AT_RISK);
    }
    List<MemberFacts> others =
        members.values().stream()
            .filter(other -> !other.isDraining() && !present.contains(other.id()))
            .toList();
    if (others.isEmpty()) {
      return Optional.of(
          present.stream().anyMatch(id -> member(id).isDraining())
              ? Obstacle.MAJORITY_AT_RISK
              : Obstacle.NO_RECEIVER);
    }
    if (!others.stream().allMatch(MemberFacts::answers)) {
      return Optional.of(Obstacle.RECEIVER_DOWN);
    }
    return Optional.of(
        others.stream().allMatch(other -> other.fitness() == Fitness.FIT)
            ? Obstacle.NO_ROOM
            : Obstacle.RECEIVER_UNFIT);
  }

  private static Optional<Move> first(
      List<GroupView> groups, Function<GroupView, Optional<Move>> rule) {
    return groups.stream().map(rule).flatMap(Optional::stream).findFirst();
  }

  /// A move that waits for members that are down or stalled, or for a damaged copy, must not hold
  /// up repairs meanwhile.
  private boolean makesProgress(GroupView group) {
    if (!group.placement().isMoving() || group.isHeld() || group.isStalled()) {
      return false;
    }
    if (!group.isLed()) {
      return members.values().stream()
          .noneMatch(member -> member.isDown() && group.placement().isHeldBy(member.id()));
    }
    return !group.placement().isEverywhere()
        || candidates(group.voters()).anyMatch(id -> member(id).canReceive());
  }

  // ---- rules

  /// Returns to the present voters, from which the other rules begin again.
  private Optional<Move> cancel(GroupView group) {
    if (isMovable(group)) {
      return Optional.empty();
    }
    boolean waitsInVain =
        group.members().stream()
            .filter(id -> !group.voters().contains(id))
            .map(this::member)
            .anyMatch(
                joining -> joining.isDown() || joining.isDraining() || !joining.acceptsReplicas());
    SortedSet<NodeId> voters = listed(group.voters());
    return (waitsInVain || group.spare(group.members(), Standing.UNHEARD) < 0)
            && !voters.isEmpty()
            && !voters.equals(group.members())
        ? Optional.of(new Move(group, voters, Reason.CANCEL))
        : Optional.empty();
  }

  private Optional<Move> replace(GroupView group) {
    int wanted = group.placement().replicas();
    // A group that waits for room on all members still needs its repairs.
    if (wanted == 0 ? fitsEverywhere(group) : group.members().size() > wanted) {
      return Optional.empty();
    }
    return group.members().stream()
        .filter(id -> member(id).needsReplacement())
        .sorted(Comparator.comparing(this::runs))
        .flatMap(source -> membersInPlaceOf(source, group).stream())
        .findFirst()
        .map(targets -> new Move(group, targets, Reason.REPLACE));
  }

  private Optional<SortedSet<NodeId>> membersInPlaceOf(NodeId source, GroupView group) {
    SortedSet<NodeId> present = listed(group.members());
    SortedSet<NodeId> staying = without(present, source);
    Optional<NodeId> ideal = candidates(group.members()).min(preferenceBeside(staying));
    boolean isGone = member(source).isDown() || member(source).isStalled();
    if (ideal.isEmpty()) {
      // A lost member may return. If the operator removes it as well, the wait ends.
      boolean mayGetReplacement =
          !isGone
              && members.values().stream()
                  .anyMatch(other -> !other.isDraining() && !staying.contains(other.id()));
      return member(source).isDraining() && !mayGetReplacement && group.canShrinkTo(staying)
          ? Optional.of(staying)
          : Optional.empty();
    }
    // A running source can wait for a member in the right zone.
    long neighboursMax =
        runs(source)
            ? Math.max(zoneNeighbours(source, staying), zoneNeighbours(ideal.get(), staying))
            : Long.MAX_VALUE;
    // A group with too few members keeps a running source, so that it never depends on the new one.
    boolean growsFirst = !isGone && present.size() < group.placement().replicas();
    Stream<NodeId> recovering =
        candidates(group.members()).filter(id -> isGone && member(id).canReceiveInNeed());
    return bestReceiver(group.members(), staying, roomFor(group))
        .or(() -> bestWithRoom(recovering, staying, roomFor(group)))
        .filter(target -> zoneNeighbours(target, staying) <= neighboursMax)
        .map(target -> with(growsFirst ? present : staying, target));
  }

  private Optional<Move> resize(GroupView group) {
    int wanted = group.placement().replicas();
    SortedSet<NodeId> present = group.members();
    Optional<SortedSet<NodeId>> targets;
    if (present.size() == wanted) {
      targets = Optional.empty();
    } else if (wanted == 0) {
      targets = fitsEverywhere(group) ? Optional.of(new TreeSet<>()) : Optional.empty();
    } else if (present.isEmpty() || present.size() > wanted) {
      targets =
          Stream.of(Standing.DOWN, Standing.WORKING)
              .map(enough -> bestVoters(group, wanted, enough))
              .filter(group::canShrinkTo)
              .findFirst()
              .map(kept -> filledUp(group, kept, wanted));
    } else {
      targets = bestReceiver(present, present, roomFor(group)).map(added -> with(present, added));
    }
    return targets.map(chosen -> new Move(group, chosen, Reason.RESIZE));
  }

  private Optional<Move> separateZones(GroupView group) {
    if (group.members().stream().allMatch(id -> zoneNeighbours(id, group.members()) == 0)) {
      return Optional.empty();
    }
    return swaps(group)
        .filter(swap -> zoneGain(swap) > 0)
        .max(Comparator.comparingLong(this::zoneGain).thenComparingDouble(this::loadDifference))
        .map(swap -> swap.toMove(Reason.ZONES));
  }

  /// The largest replica that fits elsewhere goes first, so that few moves are needed.
  private Optional<Move> shed(List<GroupView> movable) {
    Set<NodeId> low = members.keySet().stream().filter(disks::staysLow).collect(Collectors.toSet());
    return movable.stream()
        .filter(group -> disks.bytesInUse(group) > 0 && !Collections.disjoint(low, group.members()))
        .flatMap(this::swaps)
        .filter(swap -> low.contains(swap.source) && zoneGain(swap) >= 0)
        .max(
            Comparator.comparingLong((Swap swap) -> disks.bytesInUse(swap.group))
                .thenComparingDouble(this::loadDifference))
        .map(swap -> swap.toMove(Reason.SPACE));
  }

  private Optional<Move> balance(List<GroupView> movable) {
    double lowest =
        members.values().stream()
            .filter(MemberFacts::canReceive)
            .mapToDouble(member -> load(member.id()))
            .min()
            .orElse(Double.MAX_VALUE);
    Set<NodeId> overloaded =
        loads.keySet().stream()
            .filter(id -> load(id) - lowest >= LOAD_TOLERANCE * load(id))
            .collect(Collectors.toSet());
    return movable.stream()
        .filter(group -> group.weight() > 0 && !Collections.disjoint(overloaded, group.members()))
        .flatMap(this::swaps)
        .filter(swap -> loadDifference(swap) >= WEIGHTS_APART_MIN * swap.group.weight())
        .filter(swap -> loadDifference(swap) >= LOAD_TOLERANCE * load(swap.source))
        .filter(swap -> zoneGain(swap) >= 0)
        .max(Comparator.comparingDouble(this::balanceGain))
        .map(swap -> swap.toMove(Reason.BALANCE));
  }

  // ---- choices

  /// A group makes no optional move while one of its members is silent or stalled.
  private Stream<Swap> swaps(GroupView group) {
    if (!group.members().stream().allMatch(this::runs)) {
      return Stream.empty();
    }
    return candidates(group.members())
        .filter(target -> member(target).canReceive())
        .filter(target -> disks.fits(group, target, Headroom.AMPLE))
        .flatMap(target -> group.members().stream().map(source -> new Swap(group, source, target)));
  }

  /// The members that could get a replica, now or later.
  private Stream<NodeId> candidates(Collection<NodeId> holders) {
    return members.keySet().stream()
        .filter(id -> !holders.contains(id) && !member(id).needsReplacement());
  }

  private Optional<NodeId> bestReceiver(
      Set<NodeId> holders, Set<NodeId> staying, BiPredicate<NodeId, Headroom> hasRoom) {
    return bestWithRoom(
        candidates(holders).filter(id -> member(id).canReceive()), staying, hasRoom);
  }

  private Optional<NodeId> bestWithRoom(
      Stream<NodeId> receivers, Set<NodeId> staying, BiPredicate<NodeId, Headroom> hasRoom) {
    return receivers
        .filter(id -> hasRoom.test(id, Headroom.TIGHT))
        .min(
            Comparator.comparingLong((NodeId id) -> zoneNeighbours(id, staying))
                .thenComparing(id -> !hasRoom.test(id, Headroom.AMPLE))
                .thenComparingDouble(this::load));
  }

  private boolean fitsEverywhere(GroupView group) {
    return candidates(group.members()).allMatch(id -> disks.fits(group, id, Headroom.TIGHT));
  }

  private BiPredicate<NodeId, Headroom> roomFor(GroupView group) {
    return (target, headroom) -> disks.fits(group, target, headroom);
  }

  /// @param enough this standing matters more than zones
  private SortedSet<NodeId> bestVoters(GroupView group, int count, Standing enough) {
    SortedSet<NodeId> kept = listed(group.voters());
    Comparator<NodeId> preference =
        Comparator.comparing((NodeId id) ->
                member(id).answers() ? MemberFacts.Contact.ANSWERS : member(id).contact())
            .thenComparing(id -> member(id).isDraining())
            .thenComparing(id -> !group.standing(id).isAtLeast(enough))
            .thenComparing(id -> member(id).fitness().isImpaired())
            .thenComparingLong(id -> zoneNeighbours(id, kept))
            .thenComparing(group::standing)
            .thenComparing(id -> member(id).fitness())
            .thenComparing(disks::staysLow)
            .thenComparingDouble(this::load)
            .thenComparing(Comparator.naturalOrder());
    while (kept.size() > count) {
      kept.remove(Collections.max(kept, preference));
    }
    return kept;
  }

  /// A group that is still growing to all members may have fewer voters than wanted. A move to
  /// these alone would take the vote from one that it has got since the last report.
  private SortedSet<NodeId> filledUp(GroupView group, SortedSet<NodeId> kept, int count) {
    SortedSet<NodeId> chosen = new TreeSet<>(kept);
    for (int missing = count - kept.size(); missing > 0; missing--) {
      bestReceiver(chosen, chosen, roomFor(group)).ifPresent(added -> chosen.add(added));
    }
    return chosen;
  }

  private Comparator<NodeId> preferenceBeside(Set<NodeId> others) {
    return Comparator.comparingLong((NodeId id) -> zoneNeighbours(id, others))
        .thenComparingDouble(this::load);
  }

  // ---- measures

  private boolean runs(NodeId id) {
    return member(id).runs();
  }

  private long spareVoters(GroupView group) {
    return group.spare(group.voters(), Standing.UNHEARD)
        - group.voters().stream()
            .map(this::member)
            .filter(each -> each.isStalled() && !each.isDown())
            .count();
  }

  private long zoneNeighbours(NodeId id, Set<NodeId> others) {
    String zone = member(id).zone();
    return zone.isEmpty()
        ? 0
        : others.stream()
            .filter(other -> !other.equals(id) && member(other).zone().equals(zone))
            .count();
  }

  private long zoneGain(Swap swap) {
    Set<NodeId> staying = without(swap.group.members(), swap.source);
    return zoneNeighbours(swap.source, staying) - zoneNeighbours(swap.target, staying);
  }

  /// Half of the amount by which the sum of the squares of the loads falls.
  private double balanceGain(Swap swap) {
    return swap.group.weight() * (loadDifference(swap) - swap.group.weight());
  }

  private double loadDifference(Swap swap) {
    return load(swap.source) - load(swap.target);
  }

  private double load(NodeId member) {
    return loads.getOrDefault(member, 0.0);
  }

  private MemberFacts member(NodeId id) {
    MemberFacts member = members.get(id);
    return member == null ? MemberFacts.removed(id) : member;
  }

  /// Leaves out removed members. The catalogue refuses a move that names one, and the same move
  /// would be the choice of every later round.
  private SortedSet<NodeId> listed(Collection<NodeId> ids) {
    SortedSet<NodeId> listed = new TreeSet<>(ids);
    listed.retainAll(members.keySet());
    return listed;
  }

  private static SortedSet<NodeId> with(Set<NodeId> members, NodeId added) {
    SortedSet<NodeId> more = new TreeSet<>(members);
    more.add(added);
    return more;
  }

  private static SortedSet<NodeId> without(Set<NodeId> members, NodeId removed) {
    SortedSet<NodeId> fewer = new TreeSet<>(members);
    fewer.remove(removed);
    return fewer;
  }
}
