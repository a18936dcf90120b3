package io.quorate.runtime.node;

import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.peer.Fitness;
import io.quorate.runtime.peer.LeaderPlacement;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.replica.Replica;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;

/// Gives away the leaderships of a node that stops or drains, a few at a time. Each transfer is an
/// election that holds up the writes of its group, and hundreds at once would hold up all groups.
///
/// Each group is tried once. Owned by the node's thread.
public final class HandOver {
  /// After this time, all remaining transfers begin.
  public static final Duration PACED_MAX = Duration.ofSeconds(10);

  private static final long STEP_NANOS = Duration.ofMillis(150).toNanos();
  private static final int BATCH_MIN = 4;

  /// The best candidate gets a leadership unless it leads so many groups more than another one.
  private static final int IMBALANCE_MAX = 4;

  private final NodeContext context;
  private final LeaderPlacement placement;
  private final Replicas replicas;
  private final Queue<Long> waiting = new ArrayDeque<>();
  private final List<Transfer> underWay = new ArrayList<>();
  private final Map<NodeId, Integer> leaderships = new TreeMap<>();
  private int batch;
  private long stepAt;
  private long pacedUntil;

  private record Transfer(Replica<?, ?> replica, long failsAt) {}

  HandOver(NodeContext context, LeaderPlacement placement, Replicas replicas) {
    this.context = context;
    this.placement = placement;
    this.replicas = replicas;
  }

  /// Begins with the groups that this node leads now. A hand-over that is under way keeps its pace
  /// and its end.
  void begin() {
    boolean continues = isUnderWay();
    waiting.clear();
    leaderships.clear();
    for (Replica<?, ?> replica : replicas.all()) {
      Engine.Status status = replica.status().engine();
      if (status.leads()) {
        waiting.add(replica.group());
      } else {
        status.leader().ifPresent(leader -> leaderships.merge(leader, 1, Integer::sum));
      }
    }
    if (continues) {
      return;
    }
    int steps = (int) (PACED_MAX.toNanos() / STEP_NANOS);
    batch = Math.max(BATCH_MIN, Math.ceilDiv(waiting.size(), steps));
    stepAt = context.now();
    pacedUntil = stepAt + PACED_MAX.toNanos();
    run(stepAt);
    context.wakeUp();
  }

  /// Begins the next batch if it is due. At most two are under way, so slow peers set the pace.
  void run(long now) {
    if (now < nextDeadline()) {
      return;
    }
    stepAt = now + STEP_NANOS;
    underWay.removeIf(transfer -> hasEnded(transfer, now));
    int most = now < pacedUntil ? batch + Math.min(batch, underWay.size()) : Integer.MAX_VALUE;
    while (!waiting.isEmpty() && underWay.size() < most) {
      replicas.get(waiting.remove()).ifPresent(replica -> transfer(replica, now));
    }
  }

  private void transfer(Replica<?, ?> replica, long now) {
    successor(replica)
        .ifPresent(target -> {
          replica.transferLeadershipTo(target);
          leaderships.merge(target, 1, Integer::sum);
          underWay.add(new Transfer(replica, now + context.electionTimeoutNanos()));
        });
  }

  /// Other nodes that leave lead least, but they are the last resort.
  private Optional<NodeId> successor(Replica<?, ?> replica) {
    long group = replica.group();
    List<NodeId> able =
        placement.bestFirst(group, replica.transferCandidates()).stream()
            .filter(placement::hasRoom)
            .toList();
    List<NodeId> staying =
        able.stream()
            .filter(each ->
                !placement.isLeaving(each) && placement.fitnessOf(group, each) != Fitness.STALLED)
            .toList();
    return choose(group, staying.isEmpty() ? able : staying);
  }

  /// @param able the best first
  private Optional<NodeId> choose(long group, List<NodeId> able) {
    return able.stream()
        .filter(
            each -> placement.fitnessOf(group, each) == placement.fitnessOf(group, able.getFirst()))
        .reduce((best, next) -> ledBy(best) - ledBy(next) >= IMBALANCE_MAX ? next : best);
  }

  private int ledBy(NodeId node) {
    return leaderships.getOrDefault(node, 0);
  }

  private boolean hasEnded(Transfer transfer, long now) {
    return now >= transfer.failsAt || !transfer.replica.mayFollow(context.self());
  }

  boolean isUnderWay() {
    return !waiting.isEmpty() || !underWay.stream().allMatch(each -> hasEnded(each, context.now()));
  }

  long nextDeadline() {
    return waiting.isEmpty() && underWay.isEmpty() ? Long.MAX_VALUE : stepAt;
  }
}
