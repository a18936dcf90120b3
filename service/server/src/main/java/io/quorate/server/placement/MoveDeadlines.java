package io.quorate.server.placement;

import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/// Limits the time in which the target of a move must become a voter. A member that misses a
/// deadline accepts no replicas for a while, so the [Planner] cancels its moves and chooses others.
///
/// Time counts only while the target answers and the group has a leader. Each miss doubles the
/// member's next limit and pause, so a slow transfer succeeds in a later attempt.
final class MoveDeadlines {
  private static final Duration LIMIT_MIN = Duration.ofMinutes(2);
  private static final long BYTES_PER_SECOND = 4 << 20;
  private static final Duration PAUSE = Duration.ofMinutes(10);
  private static final int FACTOR_MAX = 16;

  /// @param pause how long the member gets no replicas
  record Miss(long group, NodeId member, Duration limit, Duration pause) {}

  private record Target(long group, NodeId member) {}

  private final Map<NodeId, Integer> factors = new HashMap<>();
  private final Map<NodeId, Long> pausedUntilNanos = new HashMap<>();
  private Map<Target, Duration> waits = Map.of();
  private long lastRoundNanos;

  /// To be called in each round. Returns the deadlines that have just been missed.
  ///
  /// @param bytes the size of a group
  List<Miss> advance(
      long nowNanos, List<MemberState> members, List<GroupState> groups, LongUnaryOperator bytes) {
    long elapsedNanos = nowNanos - lastRoundNanos;
    lastRoundNanos = nowNanos;
    pausedUntilNanos.values().removeIf(end -> nowNanos - end >= 0);
    Map<Target, Duration> earlier = waits;
    waits = new HashMap<>();
    List<Miss> misses = new ArrayList<>();
    for (GroupState group : groups) {
      for (MemberState member : members) {
        if (!isAwaited(member.id(), group)) {
          continue;
        }
        Target target = new Target(group.number(), member.id());
        Duration before = earlier.get(target);
        Duration waited =
            before == null
                ? Duration.ZERO
                : before.plusNanos(member.isUp() && group.hasLeader() ? elapsedNanos : 0);
        waits.put(target, waited);
        Duration limit =
            LIMIT_MIN
                .plusSeconds(bytes.applyAsLong(group.number()) / BYTES_PER_SECOND)
                .multipliedBy(factorOf(member.id()));
        if (waited.compareTo(limit) >= 0) {
          misses.add(new Miss(group.number(), member.id(), limit, pause(member.id(), nowNanos)));
        }
      }
    }
    return misses;
  }

  private boolean isAwaited(NodeId member, GroupState group) {
    return group.placement().isMoving()
        && (group.placement().isEverywhere() || group.members().contains(member))
        && !group.voters().contains(member)
        && !pausedUntilNanos.containsKey(member);
  }

  private int factorOf(NodeId member) {
    return factors.getOrDefault(member, 1);
  }

  private Duration pause(NodeId member, long nowNanos) {
    Duration pause = PAUSE.multipliedBy(factorOf(member));
    pausedUntilNanos.put(member, nowNanos + pause.toNanos());
    factors.put(member, Math.min(FACTOR_MAX, 2 * factorOf(member)));
    return pause;
  }

  /// The member as the planner should see it.
  MemberState restrict(MemberState member) {
    return pausedUntilNanos.containsKey(member.id())
        ? new MemberState(member.id(), member.zone(), member.liveness(), member.isDraining(), false)
        : member;
  }

  void clear() {
    waits = Map.of();
    factors.clear();
    pausedUntilNanos.clear();
  }
}
