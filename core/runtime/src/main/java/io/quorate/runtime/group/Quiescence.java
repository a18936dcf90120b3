package io.quorate.runtime.group;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.peer.NodeHeartbeats;
import java.util.Collections;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// Whether a group is quiescent, and which nodes must be alive for it to stay so. The members of a
/// quiescent group send no heartbeats for it. Instead the node tells its engine when one of these
/// nodes becomes silent ([io.quorate.protocol.Engine#livenessDependencies]).
///
/// The node goes on watching them while the group is awake for a request. Otherwise the engine
/// would miss a node that becomes silent just then, and take it for alive from then on.
///
/// Owned by the node's thread.
public final class Quiescence {

  private final long group;
  private final Mailbox mailbox;
  private final NodeHeartbeats heartbeats;

  private boolean isQuiescent;

  /// The nodes on which the group depends, or depended when it was last quiescent.
  private Set<NodeId> watched = Collections.emptySortedSet();

  Quiescence(long group, Mailbox mailbox, NodeHeartbeats heartbeats) {
    this.group = group;
    this.mailbox = mailbox;
    this.heartbeats = heartbeats;
  }

  public boolean isQuiescent() {
    return isQuiescent;
  }

  /// Whether this node must be alive. Then any frame from it is a sign of life.
  boolean dependsOn(NodeId peer) {
    return isQuiescent && watched.contains(peer);
  }

  /// The engine has made a step and depends on these nodes now.
  ///
  /// @return whether the group has just become quiescent
  public boolean update(Set<NodeId> current, long now) {
    boolean wasQuiescent = isQuiescent;
    isQuiescent = !current.isEmpty();
    if (isQuiescent && !current.equals(watched)) {
      watch(new TreeSet<>(current), now);
    }
    return isQuiescent && !wasQuiescent;
  }

  /// Stops watching nodes that have left the group.
  public void membersChanged(Set<NodeId> members, long now) {
    SortedSet<NodeId> remaining = new TreeSet<>(watched);
    if (remaining.retainAll(members)) {
      watch(remaining, now);
    }
  }

  /// The group has another leader, or the node has dropped it.
  public void end(long now) {
    isQuiescent = false;
    watch(Collections.emptySortedSet(), now);
  }

  private void watch(Set<NodeId> peers, long now) {
    heartbeats.dependenciesChanged(group, mailbox::add, watched, peers, now);
    watched = peers;
  }
}
