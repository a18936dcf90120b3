package io.quorate.server.placement;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.GroupHost;
import io.quorate.runtime.MemberDriver;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceCommand;
import io.quorate.server.cluster.ListedMembers;
import io.quorate.server.cluster.Placement;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceDuty;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Brings the keyspaces that this server leads to their placements, and ends their moves. A new
/// leader continues from the catalogue and the group's configuration. Used on the node's thread.
public final class MoveDriver implements KeyspaceDuty {
  private final GroupHost node;
  private final ClusterState state;
  private final Group<ClusterState, ClusterAnswer> cluster;

  /// Of the keyspaces that this server has driven.
  private final Map<Keyspace, PlacedReplica> replicas = new HashMap<>();

  public MoveDriver(
      GroupHost node, ClusterState state, Group<ClusterState, ClusterAnswer> cluster) {
    this.node = node;
    this.state = state;
    this.cluster = cluster;
  }

  @Override
  public void perform(Keyspace keyspace) {
    if (isPending(keyspace)) {
      replicas
          .computeIfAbsent(keyspace, _ -> new PlacedReplica(keyspace.keys().group()))
          .advance(keyspace);
    }
  }

  @Override
  public boolean isPending(Keyspace keyspace) {
    Engine.Status status = keyspace.status().engine();
    return status.leads() && !isAtRest(keyspace.entry().placement(), status.configuration());
  }

  @Override
  public void forget(Keyspace keyspace) {
    replicas.remove(keyspace);
  }

  /// Compares members, because a snapshot changes the index of a configuration. Between its moves,
  /// a keyspace on all members follows the cluster's membership without this driver.
  static boolean isAtRest(Placement placement, Configuration current) {
    return !placement.isMoving()
        && (placement.isEverywhere()
            || (!current.isJoint()
                && current.learners().isEmpty()
                && current.voters().size() == placement.members().size()
                && placement.members().containsAll(current.voters())));
  }

  private final class PlacedReplica {
    private final Group<?, ?> group;
    private final MemberDriver driver;
    private boolean isSettling;

    /// The version of the last placement for which this server has tried to hand over.
    private long handedOverVersion = -1;

    PlacedReplica(Group<?, ?> group) {
      this.group = group;
      this.driver = new MemberDriver(group);
    }

    void advance(Keyspace keyspace) {
      Placement placement = keyspace.entry().placement();
      Engine.Status status = group.status().engine();
      if (isSettling) {
        return;
      }
      if (placement.leaving().contains(status.self()) && tryHandOver(placement)) {
        return;
      }
      ListedMembers goal = new ListedMembers(cluster, state, group.number(), placement);
      driver.advance(
          AwaitedLeavers.of(keyspace).stream()
              .filter(member -> node.isRemovalForced(member, group.number()))
              .findFirst()
              .map(member -> AwaitedLeavers.removingFirst(member, goal))
              .orElse(goal));
      if (placement.isMoving() && hasReached(placement, goal)) {
        settle(placement, goal);
      }
    }

    /// A leader that removes itself does not learn the outcomes of its last commands, so it hands
    /// over first. It tries only once, since a leader priority may bring the leadership back.
    private boolean tryHandOver(Placement placement) {
      Optional<NodeId> successor =
          group.transferCandidates().stream()
              .filter(voter -> placement.members().contains(voter))
              .findFirst();
      if (successor.isEmpty() || handedOverVersion == placement.version()) {
        return false;
      }
      handedOverVersion = placement.version();
      var _ = group.transferLeadership(successor.get());
      return true;
    }

    /// Former holders delete their replicas when the move ends. Multi-Paxos needs them until the
    /// configuration is applied.
    private boolean hasReached(Placement placement, ListedMembers goal) {
      ReplicaStatus status = group.status();
      return status.engine().leads()
          && !driver.isStepUnderWay()
          && driver.hasReached(goal)
          && placement.leaving().stream().noneMatch(status.engine().configuration()::isMember)
          && status.engine().configurationIndex() <= status.appliedIndex();
    }

    /// A deposed leader may still have the configuration to which a cancelled move returns. The
    /// read shows that no other leader has left that configuration.
    private void settle(Placement placement, ListedMembers goal) {
      isSettling = true;
      group.query(
          Consistency.LINEARIZABLE,
          _ -> true,
          read -> {
            if (read instanceof Outcome.Done<?> && hasReached(placement, goal)) {
              long index = group.status().engine().configurationIndex();
              cluster.submit(
                  new KeyspaceCommand.Settle(group.number(), placement.version(), index).encode(),
                  _ -> isSettling = false);
            } else {
              isSettling = false;
            }
          });
    }
  }
}
