package io.quorate.server.keyspace.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Divergence;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.server.keyspace.status.GroupHealthSummary.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class GroupHealthSummaryTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final Duration PATIENCE = Duration.ofSeconds(1);
  private static final Duration SLOW = Duration.ofMillis(130);
  private static final long NOW = Duration.ofMinutes(1).toNanos();

  private final List<GroupHealth> standings = new ArrayList<>();

  @Test
  void a_summary_of_healthy_groups_contains_only_numbers() {
    host(Optional.of(SELF), 0, NOW - 1);
    host(Optional.of(TWO), 0, 0);
    host(Optional.of(TWO), 7, NOW - PATIENCE.toNanos());
    assertThat(summary())
        .isEqualTo(new GroupHealthSummary(3, 1, 0, 0, 0, 0, 0, 7, PATIENCE, 0, List.of()));
  }

  @Test
  void each_problem_is_counted_and_listed() {
    host(Optional.empty(), 0, NOW);
    host(Optional.of(TWO), 7, NOW - PATIENCE.toNanos() - 1);
    host(Optional.of(SELF), 0, NOW, TWO, THREE);
    host(Optional.empty(), 8, 0, TWO);
    host(Optional.of(SELF), 0, NOW);
    host(Optional.of(SELF), 0, NOW, SLOW);
    assertThat(summary())
        .isEqualTo(
            new GroupHealthSummary(
                6,
                3,
                2,
                2,
                1,
                2,
                3,
                8,
                Duration.ofNanos(NOW),
                5,
                List.of(
                    trouble(1002, true, 0, Duration.ZERO, TWO, THREE),
                    trouble(1003, false, 8, Duration.ofNanos(NOW), TWO),
                    trouble(1000, false, 0, Duration.ZERO),
                    trouble(1001, true, 7, PATIENCE.plusNanos(1)),
                    new Problem(
                        1005, Optional.of("k1005"), true, 0, Duration.ZERO, SLOW, List.of()))));
  }

  @Test
  void only_the_worst_problems_are_listed() {
    for (int i = 0; i < 1000; i++) {
      host(Optional.empty(), 0, NOW);
    }
    host(Optional.of(TWO), 0, NOW, THREE);
    GroupHealthSummary summary = summary();
    assertThat(summary.withProblems()).isEqualTo(1001);
    assertThat(summary.problems()).hasSize(GroupHealthSummary.NAMED_MAX);
    assertThat(summary.problems().getFirst())
        .isEqualTo(trouble(2000, true, 0, Duration.ZERO, THREE));
    assertThat(summary.problems().getLast().group()).isEqualTo(1018);
  }

  private GroupHealthSummary summary() {
    return GroupHealthSummary.of(standings, NOW, PATIENCE);
  }

  private static Problem trouble(
      long group, boolean hasLeader, long lag, Duration behind, NodeId... diverged) {
    return new Problem(
        group, Optional.of("k" + group), hasLeader, lag, behind, Duration.ZERO, List.of(diverged));
  }

  private void host(Optional<NodeId> leader, long lag, long currentAt, NodeId... diverged) {
    host(leader, lag, currentAt, Duration.ZERO, diverged);
  }

  private void host(
      Optional<NodeId> leader,
      long lag,
      long currentAt,
      Duration slowBroadcast,
      NodeId... diverged) {
    long group = 1000L + standings.size();
    Engine.Status engine =
        new Engine.Status(
            SELF, "role", 1, leader, 0, 10, 10, Configuration.of(List.of(SELF, TWO, THREE)), 0);
    Optional<Divergence> divergence =
        diverged.length == 0
            ? Optional.empty()
            : Optional.of(new Divergence(1, new TreeSet<>(List.of(diverged)), true));
    standings.add(
        new GroupHealth(
            group,
            Optional.of("k" + group),
            new ReplicaStatus(
                engine,
                0,
                10,
                lag,
                currentAt,
                0,
                0,
                1,
                slowBroadcast,
                !slowBroadcast.isZero(),
                divergence)));
  }
}
