package io.quorate.server.keyspace.status;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.ReplicaStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Summary of the health of all groups of this server: counts, and details of the worst problems.
/// Its size is limited however many groups there are. It is computed on request and needs no work
/// on the node's thread.
///
/// @param hosted number of groups
/// @param led number of groups that this server leads
/// @param slow number of led groups whose broadcast time is too long ([ReplicaStatus#isMarginLost])
/// @param lagEntriesMax largest number of entries in one group that this server knows to be
///   committed but has not applied
/// @param behindMax largest age of the state of one group ([ReplicaStatus#behind])
/// @param withProblems number of groups with a problem
/// @param problems the worst problems, at most [#NAMED_MAX]
public record GroupHealthSummary(
    int hosted,
    int led,
    int withoutLeader,
    int lagging,
    int slow,
    int diverged,
    int divergedReplicas,
    long lagEntriesMax,
    Duration behindMax,
    int withProblems,
    List<Problem> problems) {
  static final int NAMED_MAX = 20;

  /// A group with a problem, as seen by this server.
  ///
  /// @param keyspace name of the keyspace that the group stores; empty for internal groups
  /// @param lagEntries number of entries that this server knows to be committed but has not
  ///   applied; 0 if it keeps up
  /// @param behind age of this server's state
  /// @param slowBroadcast the broadcast time if it is too long, otherwise zero
  /// @param diverged replicas whose state differs from the others
  public record Problem(
      long group,
      Optional<String> keyspace,
      boolean hasLeader,
      long lagEntries,
      Duration behind,
      Duration slowBroadcast,
      List<NodeId> diverged) {
    public Problem {
      diverged = List.copyOf(diverged);
    }

    private static Problem of(GroupHealth health, long now, Duration lagTolerance) {
      ReplicaStatus status = health.status();
      return new Problem(
          health.group(),
          health.keyspace(),
          status.engine().leader().isPresent(),
          status.lags(now, lagTolerance) ? status.lagEntries() : 0,
          status.behind(now),
          status.isMarginLost() ? status.broadcastTime() : Duration.ZERO,
          status.divergence().map(seen -> List.copyOf(seen.nodes())).orElse(List.of()));
    }

    private boolean isAny() {
      return !hasLeader || lags() || differs() || isSlow();
    }

    private boolean lags() {
      return lagEntries > 0;
    }

    private boolean isSlow() {
      return !slowBroadcast.isZero();
    }

    private boolean differs() {
      return !diverged.isEmpty();
    }

    private int rank() {
      return differs() ? 0 : !hasLeader ? 1 : lags() ? 2 : 3;
    }
  }

  public GroupHealthSummary {
    problems = List.copyOf(problems);
  }

  /// @param now the node's time, not before the status of any group was read
  /// @param lagTolerance how long a replica may be behind before it counts as lagging
  public static GroupHealthSummary of(List<GroupHealth> groups, long now, Duration lagTolerance) {
    List<Problem> all = new ArrayList<>();
    int led = 0;
    long lagEntriesMax = 0;
    Duration behindMax = Duration.ZERO;
    for (GroupHealth health : groups) {
      led += health.status().engine().leads() ? 1 : 0;
      Problem problem = Problem.of(health, now, lagTolerance);
      lagEntriesMax = Math.max(lagEntriesMax, health.status().lagEntries());
      behindMax = Collections.max(List.of(behindMax, problem.behind));
      if (problem.isAny()) {
        all.add(problem);
      }
    }
    return new GroupHealthSummary(
        groups.size(),
        led,
        (int) all.stream().filter(problem -> !problem.hasLeader).count(),
        (int) all.stream().filter(Problem::lags).count(),
        (int) all.stream().filter(Problem::isSlow).count(),
        (int) all.stream().filter(Problem::differs).count(),
        all.stream().mapToInt(problem -> problem.diverged.size()).sum(),
        lagEntriesMax,
        behindMax,
        all.size(),
        all.stream().sorted(Comparator.comparingInt(Problem::rank)).limit(NAMED_MAX).toList());
  }
}
