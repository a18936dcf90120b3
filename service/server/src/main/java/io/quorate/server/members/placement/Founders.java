package io.quorate.server.members.placement;

import io.quorate.protocol.NodeId;
import io.quorate.server.members.facts.ClusterView;
import io.quorate.server.members.facts.HealthChecks;
import io.quorate.server.members.facts.MemberFacts;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Chooses the members for new keyspaces. A [Planner] looks at all groups, so in a large cluster
/// one serves several creations in a row, while the members stay as they are.
public final class Founders {
  /// A planner is used once more for so many groups.
  private static final int GROUPS_PER_REUSE = 100;

  private static final Duration AGE_MAX = Duration.ofSeconds(2);

  private final HealthChecks health;
  private final Scheduler scheduler;

  // Owned by the node's thread.
  private @Nullable Planner planner;
  private List<NodeId> receivers = List.of();
  private int reusesLeft;
  private long plannerCount;

  public Founders(HealthChecks health, Scheduler scheduler) {
    this.health = health;
    this.scheduler = scheduler;
  }

  public void choose(int replicas, Consumer<Collection<NodeId>> reply) {
    health.checkBriefly(view -> {
      Planner chosen = plannerFor(view);
      Set<NodeId> founders = chosen.founders(replicas);
      chosen.addEmptyKeyspace(founders);
      reply.accept(founders);
    });
  }

  private Planner plannerFor(ClusterView view) {
    List<NodeId> present =
        view.members().stream().filter(MemberFacts::canReceive).map(MemberFacts::id).toList();
    Planner known = planner;
    if (known != null && reusesLeft > 0 && present.equals(receivers)) {
      reusesLeft--;
      return known;
    }
    Planner fresh = new Planner(view);
    planner = fresh;
    long number = ++plannerCount;
    receivers = present;
    reusesLeft = view.groups().size() / GROUPS_PER_REUSE;
    scheduler.schedule(AGE_MAX, () -> forget(number));
    return fresh;
  }

  private void forget(long number) {
    if (number == plannerCount) {
      planner = null;
    }
  }
}
