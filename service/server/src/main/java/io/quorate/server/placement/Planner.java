package io.quorate.server.placement;

import io.quorate.protocol.NodeId;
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
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Chooses the next move from the members, their zones and their loads. Pure.
///
/// A move adds a replica on a running member, or exchanges one for it. Replicas become fewer only
/// if the operator asks for fewer, or removes a member that no other can replace.
///
/// Moves come to rest, because each lowers one of these numbers and raises no earlier one: the
/// replicas that are missing, surplus or to be replaced; the pairs of replicas that share a zone;
/// the sum of the squares of the members' loads.
final class Planner {
  /// A move for balance needs a difference of so many times the replica's weight. Any factor above
  /// 1 improves the balance; the rest is a margin for weights that vary.
  private static final double WEIGHTS_APART_MIN = 1.5;

  /// Loads that differ by less than this part of the higher one count as equal.
  private static final double LOAD_TOLERANCE = 0.1;

  /// The most urgent reason is the first.
  enum Reason {
    CANCEL("the running move cannot finish"),
    REPLACE("a member is lost or draining"),
    RESIZE("another number of replicas is wanted"),
    ZONES("replicas share a zone"),
    BALANCE("the load is uneven");

    final String text;

    Reason(String text) {
      this.text = text;
    }
  }

  /// @param targets the new members of the placement; empty for all
  record Move(GroupState group, SortedSet<NodeId> targets, Reason reason) {}

  private record Swap(GroupState group, NodeId source, NodeId target) {
    Move toMove(Reason reason) {
      return new Move(group, with(without(group.members(), source), target), reason);
    }
  }

  private final SortedMap<NodeId, MemberState> members = new TreeMap<>();
  private final List<GroupState> groups;

  /// Running moves count as finished, so that the next move does not correct the same imbalance.
  private final Map<NodeId, Double> loads = new HashMap<>();

  Planner(List<MemberState> members, List<GroupState> groups) {
    members.forEach(member -> this.members.put(member.id(), member));
    this.groups = List.copyOf(groups);
    for (GroupState group : groups) {
      group.members().forEach(member -> loads.merge(member, group.weight(), Double::sum));
    }
  }

  /// The members for a new keyspace; fewer than `replicas` if the cluster has too few.
  SortedSet<NodeId> founders(int replicas) {
    SortedSet<NodeId> chosen = new TreeSet<>();
    for (int i = 0; i < Math.min(replicas, members.size()); i++) {
      bestReceiver(chosen, chosen)
          .or(() -> candidates(chosen).min(preferenceBeside(chosen)))
          .ifPresent(founder -> chosen.add(founder));
    }
    return chosen;
  }

  /// @param movesMax how many moves may run at a time. With 0, moves are only cancelled
  Optional<Move> next(int movesMax) {
    List<GroupState> led = groups.stream().filter(GroupState::hasLeader).toList();
    List<GroupState> moving = led.stream().filter(group -> group.placement().isMoving()).toList();
    Optional<Move> cancellation = first(moving, this::cancel);
    if (cancellation.isPresent()
        || groups.stream().filter(this::makesProgress).count() >= movesMax) {
      return cancellation;
    }
    List<GroupState> movable =
        led.stream()
            .filter(group -> !group.placement().isMoving() || group.placement().isEverywhere())
            .sorted(Comparator.comparingInt(group -> spareVoters(group.voters())))
            .toList();
    return first(movable, this::replace)
        .or(() -> first(movable, this::resize))
        .or(() -> first(movable, this::separateZones))
        .or(() -> balance(movable));
  }

  private static Optional<Move> first(
      List<GroupState> groups, Function<GroupState, Optional<Move>> rule) {
    return groups.stream().map(rule).flatMap(Optional::stream).findFirst();
  }

  /// A move that waits for members that are down, or for a damaged copy, must not hold up repairs
  /// meanwhile.
  private boolean makesProgress(GroupState group) {
    if (!group.placement().isMoving() || group.isHeld()) {
      return false;
    }
    if (!group.hasLeader()) {
      return members.values().stream()
          .noneMatch(member -> member.isDown() && group.placement().isHeldBy(member.id()));
    }
    return !group.placement().isEverywhere()
        || candidates(group.voters()).anyMatch(id -> member(id).canReceive());
  }

  // ---- rules

  /// Returns to the present voters, from which the other rules begin again.
  private Optional<Move> cancel(GroupState group) {
    if (group.placement().isEverywhere()) {
      return Optional.empty();
    }
    boolean waitsInVain =
        group.members().stream()
            .filter(id -> !group.voters().contains(id))
            .map(this::member)
            .anyMatch(
                joining -> joining.isDown() || joining.isDraining() || !joining.acceptsReplicas());
    SortedSet<NodeId> voters = listed(group.voters());
    return (waitsInVain || spareVoters(group.members()) < 0)
            && !voters.isEmpty()
            && !voters.equals(group.members())
        ? Optional.of(new Move(group, voters, Reason.CANCEL))
        : Optional.empty();
  }

  private Optional<Move> replace(GroupState group) {
    if (group.members().size() > group.placement().replicas()) {
      return Optional.empty();
    }
    return group.members().stream()
        .filter(id -> member(id).needsReplacement())
        .sorted(Comparator.comparing(id -> member(id).isUp()))
        .flatMap(source -> membersInPlaceOf(source, group).stream())
        .findFirst()
        .map(targets -> new Move(group, targets, Reason.REPLACE));
  }

  private Optional<SortedSet<NodeId>> membersInPlaceOf(NodeId source, GroupState group) {
    SortedSet<NodeId> present = listed(group.members());
    SortedSet<NodeId> staying = without(present, source);
    Optional<NodeId> ideal = candidates(group.members()).min(preferenceBeside(staying));
    if (ideal.isEmpty()) {
      // A lost member may return. If the operator removes it as well, the wait ends.
      boolean mayGetReplacement =
          !member(source).isDown()
              && members.values().stream()
                  .anyMatch(other -> !other.isDraining() && !staying.contains(other.id()));
      return member(source).isDraining() && !mayGetReplacement && spareVoters(staying) >= 0
          ? Optional.of(staying)
          : Optional.empty();
    }
    // A running source can wait for a member in the right zone.
    long neighboursMax =
        member(source).isUp()
            ? Math.max(zoneNeighbours(source, staying), zoneNeighbours(ideal.get(), staying))
            : Long.MAX_VALUE;
    // A group with too few members keeps a running source, so that it never depends on the new one.
    boolean growsFirst = !member(source).isDown() && present.size() < group.placement().replicas();
    return bestReceiver(group.members(), staying)
        .filter(target -> zoneNeighbours(target, staying) <= neighboursMax)
        .map(target -> with(growsFirst ? present : staying, target));
  }

  private Optional<Move> resize(GroupState group) {
    int wanted = group.placement().replicas();
    SortedSet<NodeId> present = group.members();
    Optional<SortedSet<NodeId>> targets;
    if (present.size() == wanted) {
      targets = Optional.empty();
    } else if (wanted == 0) {
      targets = Optional.of(new TreeSet<>());
    } else if (present.isEmpty() || present.size() > wanted) {
      targets =
          Optional.of(bestOf(listed(group.voters()), wanted))
              .filter(kept -> spareVoters(kept) >= 0)
              .map(kept -> filledUp(kept, wanted));
    } else {
      targets = bestReceiver(present, present).map(added -> with(present, added));
    }
    return targets.map(chosen -> new Move(group, chosen, Reason.RESIZE));
  }

  private Optional<Move> separateZones(GroupState group) {
    if (group.members().stream().allMatch(id -> zoneNeighbours(id, group.members()) == 0)) {
      return Optional.empty();
    }
    return swaps(group)
        .filter(swap -> zoneGain(swap) > 0)
        .max(Comparator.comparingLong(this::zoneGain).thenComparingDouble(this::loadDifference))
        .map(swap -> swap.toMove(Reason.ZONES));
  }

  private Optional<Move> balance(List<GroupState> movable) {
    double lowest =
        members.values().stream()
            .filter(MemberState::canReceive)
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

  /// A group makes no optional move while one of its members does not answer.
  private Stream<Swap> swaps(GroupState group) {
    if (!group.members().stream().allMatch(id -> member(id).isUp())) {
      return Stream.empty();
    }
    return candidates(group.members())
        .filter(target -> member(target).canReceive())
        .flatMap(target -> group.members().stream().map(source -> new Swap(group, source, target)));
  }

  /// The members that could get a replica, now or later.
  private Stream<NodeId> candidates(Collection<NodeId> holders) {
    return members.keySet().stream()
        .filter(id -> !holders.contains(id) && !member(id).needsReplacement());
  }

  private Optional<NodeId> bestReceiver(Set<NodeId> holders, Set<NodeId> staying) {
    return candidates(holders).filter(id -> member(id).canReceive()).min(preferenceBeside(staying));
  }

  private SortedSet<NodeId> bestOf(Set<NodeId> holders, int count) {
    SortedSet<NodeId> kept = new TreeSet<>(holders);
    Comparator<NodeId> preference =
        Comparator.comparing((NodeId id) -> member(id).liveness())
            .thenComparing(id -> member(id).isDraining())
            .thenComparing(preferenceBeside(kept))
            .thenComparing(Comparator.naturalOrder());
    while (kept.size() > count) {
      kept.remove(Collections.max(kept, preference));
    }
    return kept;
  }

  /// A group that is still growing to all members may have fewer voters than wanted. A move to
  /// these alone would take the vote from one that it has got since the last report.
  private SortedSet<NodeId> filledUp(SortedSet<NodeId> kept, int count) {
    SortedSet<NodeId> chosen = new TreeSet<>(kept);
    for (int missing = count - kept.size(); missing > 0; missing--) {
      bestReceiver(chosen, chosen).ifPresent(added -> chosen.add(added));
    }
    return chosen;
  }

  private Comparator<NodeId> preferenceBeside(Set<NodeId> others) {
    return Comparator.comparingLong((NodeId id) -> zoneNeighbours(id, others))
        .thenComparingDouble(this::load);
  }

  // ---- measures

  /// How many more of these voters may fail; negative if they have no majority.
  private int spareVoters(Collection<NodeId> voters) {
    return (int) voters.stream().filter(id -> !member(id).isDown()).count()
        - (voters.size() / 2 + 1);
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

  private MemberState member(NodeId id) {
    MemberState member = members.get(id);
    return member == null ? MemberState.removed(id) : member;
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
