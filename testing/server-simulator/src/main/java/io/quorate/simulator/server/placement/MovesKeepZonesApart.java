package io.quorate.simulator.server.placement;

import io.quorate.runtime.ReplicaStatus;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Placement;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.World;

/// An exchange of replicas leaves a keyspace in at least as many zones, unless it replaces a member
/// that is draining or may count as lost.
public final class MovesKeepZonesApart implements Observer.OnRun {
  private static final Rule RULE = Rule.of(MovesKeepZonesApart.class);

  private final CommittedPlacement committed;
  private final World world;
  private Catalogue last = Catalogue.INITIAL;

  public MovesKeepZonesApart(CommittedPlacement committed, World world) {
    this.committed = committed;
    this.world = world;
  }

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    if (member.group().number() == CommittedPlacement.CLUSTER_GROUP
        && after.appliedIndex() > before.appliedIndex()
        && world.time().compareTo(committed.settings().replaceAfter()) < 0) {
      for (KeyspaceEntry entry : committed.catalogue().entries()) {
        last.ofGroup(entry.group())
            .ifPresent(old -> check(entry.name(), old.placement(), entry.placement()));
      }
      last = committed.catalogue();
    }
  }

  private void check(String keyspace, Placement previous, Placement next) {
    boolean isOptionalExchange =
        !previous.isMoving()
            && next.version() == previous.version() + 1
            && next.members().size() == previous.members().size()
            && next.leaving().stream().noneMatch(committed::isDrainingOrRemoved);
    RULE.require(
        !isOptionalExchange || Zones.count(next.members()) >= Zones.count(previous.members()),
        "keyspace %s moves from %s to %s, which are in fewer zones",
        keyspace,
        previous.members(),
        next.members());
  }
}
