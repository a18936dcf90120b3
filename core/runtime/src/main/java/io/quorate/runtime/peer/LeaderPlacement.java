package io.quorate.runtime.peer;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage.NodeHealth;
import io.quorate.runtime.codec.PeerMessage.NodeHealth.LogSpace;
import io.quorate.runtime.port.NodeContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides when a leadership moves to a healthier node (Raft thesis §3.10): to a node that its
/// operator prefers, or to any other if this node's own log is full or its replica is
/// [impaired][Fitness].
///
/// Each node reports its [health][NodeHealth] along with what it sends anyway, and again after each
/// election timeout. A node of ordinary health reports nothing. So no report needs an answer, and a
/// report that is not repeated expires, whatever has happened to the node.
///
/// A leader transfers the leadership to a voter that could take over at once and has been healthier
/// for some time. If that node loses the leadership again, it is not tried for a longer time, so
/// that the leadership does not move back and forth. A wrong report costs only time: it never
/// decides who may lead.
///
/// A node that has restarted beside a warm leader is slow until the JIT compilers have caught up.
/// During that warm-up its priority attracts no leadership, and a leader that has to give up
/// prefers a warm voter. It gets its share of many leaderships as soon as it has caught up, or they
/// would pile up in a rolling restart. Elections ignore the warm-up.
///
/// Owned by the node's thread.
public final class LeaderPlacement {
  // All of these in election timeouts.

  /// How long a node has to be healthier before it gets the leadership.
  public static final int HEALTHIER_TIMEOUTS = 3;

  /// How long a report of a node counts.
  public static final int REPORT_TIMEOUTS = 3;

  /// How long a node that was tried is not tried again.
  public static final int RETRY_TIMEOUTS = 20;

  /// How long an impaired replica waits between two transfers. One that fails blocks writes for an
  /// election timeout.
  public static final int EVACUATION_TIMEOUTS = 3;

  /// How long a node is warming up after its start.
  public static final int WARM_UP_TIMEOUTS = 20;

  /// The health that a node has reported, since when, and when it did so last.
  private record Report(NodeHealth health, long since, long reportedAt) {}

  private record Evacuation(NodeId target, long begunAt) {}

  private final NodeContext context;
  private final long timeoutNanos;
  private final int priority;
  private final Map<NodeId, Report> reports = new TreeMap<>();

  /// By group, the nodes that were tried or have led, and until when they are not tried again.
  private final Map<Long, Map<NodeId, Long>> pausedUntil = new TreeMap<>();

  /// When the peers' warm-ups end. A peer that started while this node was warming up has no entry:
  /// it is hardly slower than this node.
  private final Map<NodeId, Long> warmAt = new TreeMap<>();

  /// When the peers have started that are still catching up.
  private final Map<NodeId, Long> catchingUpSince = new TreeMap<>();

  private NodeHealth ownHealth;

  /// Since when this node's log has had no room for commands, if it has none.
  private long fullSince;

  /// From then on this node reports nothing.
  private long reportsUntil;

  private final Map<NodeId, Long> sentAt = new TreeMap<>();
  private long checkAt;

  private Fitness.OfReplicas fitness = Fitness.OfReplicas.ALL_FIT;

  /// By group, the last transfer away from an impaired replica.
  private final Map<Long, Evacuation> evacuations = new TreeMap<>();

  LeaderPlacement(NodeContext context) {
    this.context = context;
    this.timeoutNanos = context.electionTimeoutNanos();
    this.priority = context.options().leaderPriority();
    this.ownHealth = new NodeHealth(priority, LogSpace.COMMANDS);
    this.reportsUntil = ownHealth.isDefault() ? 0 : Long.MAX_VALUE;
  }

  // ---- reports

  public void heard(NodeId peer, NodeHealth health, long now) {
    @Nullable Report before = reports.remove(peer);
    if (!health.isDefault()) {
      long since = before != null && before.health.equals(health) ? before.since : now;
      reports.put(peer, new Report(health, since, now));
    }
  }

  /// Takes the report that is due for a peer. After a node has recovered it reports ordinary health
  /// for as long as its earlier reports may count.
  Optional<NodeHealth> takeNews(NodeId peer, long now) {
    if (now >= reportsUntil) {
      return Optional.empty();
    }
    @Nullable Long last = sentAt.get(peer);
    if (last != null && now - last < timeoutNanos) {
      return Optional.empty();
    }
    sentAt.put(peer, now);
    return Optional.of(ownHealth);
  }

  /// Another run of a peer's process has begun.
  void started(NodeId peer, long now) {
    catchingUpSince.put(peer, now);
    long warmUpNanos = WARM_UP_TIMEOUTS * timeoutNanos;
    if (now >= warmUpNanos) {
      warmAt.put(peer, now + warmUpNanos);
    }
  }

  /// Asks whether the peers that have started have caught up. The first answers would still
  /// describe a peer's former run. A group that never catches up holds a peer back only during the
  /// warm-up.
  public void checkStartedPeers(Predicate<NodeId> hasCaughtUp) {
    catchingUpSince
        .entrySet()
        .removeIf(peer -> {
          long timeouts = (context.now() - peer.getValue()) / timeoutNanos;
          return timeouts >= WARM_UP_TIMEOUTS
              || (timeouts >= HEALTHIER_TIMEOUTS && hasCaughtUp.test(peer.getKey()));
        });
  }

  // ---- what is known

  private long remainingWarmUpNanos(NodeId peer) {
    return Math.max(0, warmAt.getOrDefault(peer, 0L) - context.now());
  }

  private boolean isWarm(NodeId peer) {
    return remainingWarmUpNanos(peer) == 0;
  }

  /// Orders candidates by their fitness, and then by their warm-up.
  public List<NodeId> bestFirst(long group, List<NodeId> candidates) {
    return candidates.stream()
        .sorted(
            Comparator.comparing((NodeId candidate) -> fitness.of(group, candidate))
                .thenComparingLong(this::remainingWarmUpNanos))
        .toList();
  }

  public void useFitness(Fitness.OfReplicas known) {
    fitness = known;
  }

  public Fitness fitnessOf(long group, NodeId member) {
    return fitness.of(group, member);
  }

  /// See [Fitness.OfReplicas#isLeaving].
  public boolean isLeaving(NodeId member) {
    return fitness.isLeaving(member);
  }

  /// The last report of another node.
  private NodeHealth of(NodeId member) {
    @Nullable Report report = reports.get(member);
    return report == null ? NodeHealth.DEFAULT : report.health;
  }

  /// Whether no node has reported that its log has no room for commands, this one included.
  public boolean allLogsHaveRoom() {
    return ownHealth.acceptsCommands() && reports.isEmpty();
  }

  /// Whether a node's log has room for commands.
  public boolean hasRoom(NodeId member) {
    return (member.equals(context.self()) ? ownHealth : of(member)).acceptsCommands();
  }

  /// Whether another node's log has room for entries.
  public boolean takesEntries(NodeId peer) {
    return reports.isEmpty() || of(peer).acceptsEntries();
  }

  /// A node has lost the leadership of a group. Nodes of ordinary health may get it again at any
  /// time.
  public void lost(long group, NodeId former, long now) {
    if (reports.containsKey(former)) {
      pause(group, former, now);
    }
  }

  private void pause(long group, NodeId candidate, long now) {
    pausedUntil
        .computeIfAbsent(group, _ -> new TreeMap<>())
        .put(candidate, now + RETRY_TIMEOUTS * timeoutNanos);
  }

  // ---- transfers

  /// Updates this node's own health.
  ///
  /// @param room what this node's log has room for
  /// @return whether that has changed
  public boolean updateOwnHealth(long now, LogSpace room) {
    boolean changed = ownHealth.logSpace() != room;
    if (changed) {
      fullSince = ownHealth.acceptsCommands() ? now : fullSince;
      ownHealth = new NodeHealth(priority, room);
      reportsUntil = ownHealth.isDefault() ? now + REPORT_TIMEOUTS * timeoutNanos : Long.MAX_VALUE;
      sentAt.clear();
    }
    return changed;
  }

  /// Checks the reports, once in an election timeout.
  ///
  /// @return whether the caller has to [#chooseHealthier] for each group
  public boolean run(long now) {
    if (now < checkAt) {
      return false;
    }
    checkAt = now + timeoutNanos;
    forgetExpired(now);
    return !ownHealth.acceptsCommands()
        || reports.values().stream().anyMatch(report -> isHealthier(report, now));
  }

  private void forgetExpired(long now) {
    reports.values().removeIf(report -> now - report.reportedAt >= REPORT_TIMEOUTS * timeoutNanos);
    warmAt.values().removeIf(at -> at <= now);
    evacuations.values().removeIf(each -> now - each.begunAt >= RETRY_TIMEOUTS * timeoutNanos);
    pausedUntil
        .values()
        .removeIf(group -> {
          group.values().removeIf(until -> until <= now);
          return group.isEmpty();
        });
  }

  private boolean isHealthier(Report report, long now) {
    return report.health.rank() > ownHealth.rank()
        && now - report.since >= HEALTHIER_TIMEOUTS * timeoutNanos;
  }

  /// Chooses a voter that is healthier than this node. The caller has to transfer the group's
  /// leadership to it.
  public Optional<NodeId> chooseHealthier(long group, List<NodeId> candidates, long now) {
    Optional<NodeId> target =
        candidates.stream()
            .filter(candidate -> !isPaused(group, candidate) && isBetter(candidate, now))
            .filter(candidate ->
                fitness.of(group, candidate) == Fitness.FIT
                    || (!ownHealth.acceptsCommands() && !fitness.of(group, candidate).isImpaired()))
            .max(
                Comparator.comparing(this::isWarm)
                    .thenComparingInt(candidate -> of(candidate).rank()));
    target.ifPresent(candidate -> pause(group, candidate, now));
    return target;
  }

  /// Chooses a voter that is fitter than this node's impaired replica. The caller has to transfer
  /// the group's leadership to it. Equal voters take turns, so that no node gets all leaderships.
  public Optional<NodeId> chooseFitter(long group, List<NodeId> candidates) {
    Evacuation last = evacuations.get(group);
    if (last != null && context.now() - last.begunAt < EVACUATION_TIMEOUTS * timeoutNanos) {
      return Optional.empty();
    }
    Fitness own = fitness.of(group, context.self());
    List<NodeId> inTurn = new ArrayList<>(candidates);
    Collections.rotate(
        inTurn, last == null ? evacuations.size() : -1 - candidates.indexOf(last.target));
    inTurn.sort(Comparator.comparingInt(candidate -> -of(candidate).rank()));
    Optional<NodeId> target =
        bestFirst(group, inTurn).stream()
            .filter(
                candidate -> hasRoom(candidate) && fitness.of(group, candidate).isBetterThan(own))
            .findFirst();
    target.ifPresent(candidate -> evacuations.put(group, new Evacuation(candidate, context.now())));
    return target;
  }

  private boolean isPaused(long group, NodeId candidate) {
    return pausedUntil.getOrDefault(group, Map.of()).containsKey(candidate);
  }

  /// A node without room waits for one election timeout before it moves leaderships, to hear which
  /// other logs are full.
  private boolean isBetter(NodeId candidate, long now) {
    return !ownHealth.acceptsCommands()
        ? of(candidate).acceptsCommands() && now - fullSince >= timeoutNanos
        : Optional.ofNullable(reports.get(candidate))
            .filter(report -> isHealthier(report, now) && isWarm(candidate))
            .isPresent();
  }

  /// Chooses a voter that is as healthy as this node, and leads at least two groups fewer. The
  /// caller has to transfer the group's leadership to it.
  ///
  /// @param leaderships the number of groups that each node leads
  public Optional<NodeId> chooseLessBusy(
      long group, List<NodeId> candidates, Map<NodeId, Integer> leaderships) {
    forgetExpired(context.now());
    int most = leaderships.getOrDefault(context.self(), 0) - 2;
    Optional<NodeId> target =
        candidates.stream()
            .filter(
                candidate -> !isPaused(group, candidate) && !catchingUpSince.containsKey(candidate))
            .filter(candidate -> fitness.of(group, candidate) == Fitness.FIT)
            .filter(candidate ->
                of(candidate).equals(ownHealth) && leaderships.getOrDefault(candidate, 0) <= most)
            .min(Comparator.comparingInt(candidate -> leaderships.getOrDefault(candidate, 0)));
    target.ifPresent(candidate -> pause(group, candidate, context.now()));
    return target;
  }

  /// When [#run] has something to do next, at the latest.
  public long nextDeadline() {
    return !ownHealth.acceptsCommands() || !reports.isEmpty() ? checkAt : Long.MAX_VALUE;
  }
}
