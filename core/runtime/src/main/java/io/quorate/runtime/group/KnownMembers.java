package io.quorate.runtime.group;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// The members of a group as far as this node knows: those in force, and former members whose
/// removal is not committed yet. A configuration in force may be replaced again by the one before,
/// and then the nodes that it had left out are needed.
public final class KnownMembers {
  private final NodeId self;
  private SortedSet<NodeId> members = new TreeSet<>();
  private boolean wasMember;
  private boolean removed;

  /// @param found the configurations on this node's disk: first the one that is committed, then
  ///   those that may have followed
  KnownMembers(NodeId self, List<Configuration> found) {
    this.self = self;
    decided(found.getFirst());
    found.forEach(configuration -> members.addAll(configuration.members()));
  }

  /// In order.
  public Set<NodeId> members() {
    return Collections.unmodifiableSet(members);
  }

  /// Whether this node was a member and is none any more. A node that is about to join again is not
  /// removed by entries from before.
  public boolean isRemoved() {
    return removed;
  }

  /// These members are in force; their configuration may not be committed yet.
  public void inForce(Collection<NodeId> others) {
    members.addAll(others);
  }

  /// This configuration is committed at some place of the log.
  public void committed(Configuration configuration) {
    boolean member = configuration.isMember(self);
    removed = wasMember && !member;
    wasMember |= member;
  }

  /// This configuration is committed and the last one in the log: no other node is a member.
  public void decided(Configuration configuration) {
    committed(configuration);
    members = new TreeSet<>(configuration.members());
  }
}
