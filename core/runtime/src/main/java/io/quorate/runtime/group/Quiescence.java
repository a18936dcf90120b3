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
/// Owned by the node's thread.
public final class Quiescence {

  private final long group;
  private final Mailbox mailbox;
  private final NodeHeartbeats heartbeats;

  /// Empty if the group is not quiescent.
  private SortedSet<NodeId> dependencies = Collections.emptySortedSet();

  Quiescence(long group, Mailbox mailbox, NodeHeartbeats heartbeats) {
    this.group = group;
    this.mailbox = mailbox;
    this.heartbeats = heartbeats;
  }

  public boolean isQuiescent() {
    return !dependencies.isEmpty();
  }

  /// Whether this node must be alive. Then any frame from it is a sign of life.
  boolean dependsOn(NodeId peer) {
    return dependencies.contains(peer);
  }

  /// The engine has made a step and depends on these nodes now.
  ///
  /// @return whether the group has just become quiescent
  public boolean update(Set<NodeId> current, long now) {
    if (current.equals(dependencies)) {
      return false;
    }
    Set<NodeId> before = dependencies;
    dependencies = new TreeSet<>(current);
    heartbeats.dependenciesChanged(group, mailbox::add, before, dependencies, now);
    return before.isEmpty();
  }

  /// The node has dropped the group.
  public void end(long now) {
    heartbeats.dependenciesChanged(group, mailbox::add, dependencies, Collections.emptySet(), now);
    dependencies = Collections.emptySortedSet();
  }
}
