package io.quorate.server.members.change;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.GroupHost;
import io.quorate.runtime.MemberDriver;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ChunkedMap;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceCommand;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.MemberList;
import io.quorate.server.cluster.Placement;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceDuty;
import io.quorate.server.members.placement.AwaitedLeavers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Brings the groups that this server leads to the members that their policies name, and ends their
/// moves. A new leader continues from the cluster state and the group's configuration.
///
/// A group is looked at when its goal may have changed, and until it has reached that: one that is
/// on all members after a change of the members, and any keyspace in its visits.
///
/// The group `cluster` follows last, because leaders of the other groups must be able to read
/// [ClusterState] until a removed member has left their groups. But it takes new members as
/// learners at once: one of them may already lead a group, and needs the list for that.
///
/// Used on the node's thread.
public final class GroupDriver implements KeyspaceDuty {
  private final GroupHost node;
  private final ClusterState state;
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final Supplier<ChunkedMap<Long, Group<?, ?>>> everywhere;
  private final MemberDriver clusterDriver;

  private final Map<Group<?, ?>, DrivenGroup> driven = new HashMap<>();

  /// Those on all members that have not adopted the current members, as far as this server knows.
  private final Set<Group<?, ?>> pending = new LinkedHashSet<>();

  private MemberList knownMembers = MemberList.EMPTY;
  private ChunkedMap<Long, Group<?, ?>> knownGroups = ChunkedMap.empty();
  private Set<NodeId> knownVoters = Set.of();

  /// @param everywhere the groups on all members, except `cluster`, by number
  public GroupDriver(
      GroupHost node,
      ClusterState state,
      Group<ClusterState, ClusterAnswer> cluster,
      Supplier<ChunkedMap<Long, Group<?, ?>>> everywhere) {
    this.node = node;
    this.state = state;
    this.cluster = cluster;
    this.everywhere = everywhere;
    this.clusterDriver = new MemberDriver(cluster);
  }

  /// To be called regularly, when this server hosts what its catalogue says.
  public void reconcile() {
    noteChanges();
    if (knownMembers.members().isEmpty()) {
      return;
    }
    List<Group<?, ?>> behind = new ArrayList<>();
    for (Group<?, ?> group : pending) {
      DrivenGroup each = driven(group);
      each.advance(List.of());
      if (!hasOnlyMembers(group)) {
        behind.add(group);
      } else if (!each.isNewerThan(knownMembers)) {
        behind.add(group);
        each.catchUp(knownMembers);
      }
    }
    advanceCluster(behind);
    pending.removeIf(group -> driven(group).hasAdoptedMembers());
  }

  @SuppressWarnings("ReferenceEquality") // the same instance until it changes
  private void noteChanges() {
    ChunkedMap<Long, Group<?, ?>> groups = everywhere.get();
    for (var change : groups.changesSince(knownGroups)) {
      Optional.ofNullable(change.before()).ifPresent(pending::remove);
      Optional.ofNullable(change.after()).ifPresent(pending::add);
    }
    knownGroups = groups;
    Set<NodeId> voters = state.placementSettings().voters();
    if (state.memberList() != knownMembers || !voters.equals(knownVoters)) {
      knownVoters = voters;
      knownMembers = state.memberList();
      pending.addAll(groups.values());
    }
  }

  /// A removed server that was cut off never learns that a group has removed it: the leader of that
  /// group does not contact it any more. If such a server leads `cluster`, only another leader can
  /// see that all groups have followed.
  private void advanceCluster(List<Group<?, ?>> behind) {
    ListedMembers goal = new ListedMembers(cluster, state, Catalogue.CLUSTER_STATE);
    if (behind.isEmpty()) {
      clusterDriver.advance(goal);
    } else if (!isListed(cluster.status().engine().self())
        && behind.stream().allMatch(group -> group.status().engine().leader().isEmpty())) {
      var _ = tryHandOver(cluster, this::isListed);
    } else {
      clusterDriver.advance(new NewLearners(goal));
    }
  }

  private static boolean tryHandOver(Group<?, ?> group, Predicate<NodeId> stays) {
    Optional<NodeId> successor = group.transferCandidates().stream().filter(stays).findFirst();
    if (successor.isPresent()) {
      var _ = group.transferLeadership(successor.get());
    }
    return successor.isPresent();
  }

  private boolean isListed(NodeId member) {
    return knownMembers.byId().containsKey(member.value());
  }

  /// Whether the group has removed all former members. False if this server has not joined the
  /// group yet: a former member may still lead it.
  private boolean hasOnlyMembers(Group<?, ?> group) {
    Configuration current = group.status().engine().configuration();
    return !current.equals(Configuration.UNKNOWN)
        && current.members().stream().allMatch(this::isListed);
  }

  @Override
  public void perform(Keyspace keyspace) {
    if (isPending(keyspace)) {
      driven(keyspace.keys().group()).advance(AwaitedLeavers.of(keyspace));
    }
  }

  @Override
  public boolean isPending(Keyspace keyspace) {
    Engine.Status status = keyspace.status().engine();
    return status.leads() && !isAtRest(keyspace.entry().placement(), status.configuration());
  }

  @Override
  public void forget(Keyspace keyspace) {
    driven.remove(keyspace.keys().group());
  }

  /// Compares members, because a snapshot changes the index of a configuration.
  static boolean isAtRest(Placement placement, Configuration current) {
    return !placement.isMoving()
        && (placement.isEverywhere()
            || (!current.isJoint()
                && current.learners().isEmpty()
                && current.voters().size() == placement.members().size()
                && placement.members().containsAll(current.voters())));
  }

  private DrivenGroup driven(Group<?, ?> group) {
    return driven.computeIfAbsent(group, DrivenGroup::new);
  }

  private final class DrivenGroup {
    private final Group<?, ?> group;
    private final MemberDriver driver;
    private boolean isSettling;
    private boolean isCatchingUp;

    /// The version of the last placement for which this server has tried to hand over.
    private long handedOverVersion = -1;

    /// The version of the member list after which this replica was known to be up to date.
    private long caughtUpVersion = -1;

    DrivenGroup(Group<?, ?> group) {
      this.group = group;
      this.driver = new MemberDriver(group);
    }

    private Optional<KeyspaceEntry> entry() {
      return state.catalogue().ofGroup(group.number());
    }

    void advance(List<NodeId> awaitedLeavers) {
      KeyspaceEntry entry = entry().orElse(null);
      if (entry == null || isSettling || handsOver(entry.placement())) {
        return;
      }
      ListedMembers goal = new ListedMembers(cluster, state, entry);
      driver.advance(
          awaitedLeavers.stream()
              .filter(member -> node.isRemovalForced(member, group.number()))
              .findFirst()
              .map(member -> AwaitedLeavers.removingFirst(member, goal))
              .orElse(goal));
      if (entry.placement().isMoving() && hasReached(entry.placement(), goal)) {
        settle(entry.placement(), goal);
      }
    }

    /// A leader that removes itself does not learn the outcomes of its last commands, so it hands
    /// over first. It tries only once, since a leader priority may bring the leadership back.
    private boolean handsOver(Placement placement) {
      boolean handsOver =
          placement.leaving().contains(group.status().engine().self())
              && handedOverVersion != placement.version()
              && tryHandOver(group, voter -> placement.members().contains(voter));
      if (handsOver) {
        handedOverVersion = placement.version();
      }
      return handsOver;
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

    /// Never with chosen voters: they can return to an earlier set, which a replica that is behind
    /// seems to have.
    boolean hasAdoptedMembers() {
      return !driver.isStepUnderWay()
          && isNewerThan(knownMembers)
          && entry()
              .filter(entry ->
                  !entry.limitsVoters(state.placementSettings())
                      && driver.hasReached(new ListedMembers(cluster, state, entry)))
              .isPresent();
    }

    /// Whether this replica knows the group's configuration of a time after the list's removals. A
    /// replica that is behind may still have the members from before the removed one was added, and
    /// these can be the same as now. A server that the group has removed cannot catch up any more,
    /// and does not need to.
    boolean isNewerThan(MemberList memberList) {
      Engine.Status status = group.status().engine();
      return memberList.removed().isEmpty()
          || caughtUpVersion >= memberList.version()
          || !status.configuration().isMember(status.self());
    }

    void catchUp(MemberList memberList) {
      if (!isCatchingUp) {
        isCatchingUp = true;
        group.query(
            Consistency.LINEARIZABLE,
            _ -> true,
            outcome -> {
              isCatchingUp = false;
              if (outcome instanceof Outcome.Done<?>) {
                caughtUpVersion = memberList.version();
              }
            });
      }
    }
  }
}
