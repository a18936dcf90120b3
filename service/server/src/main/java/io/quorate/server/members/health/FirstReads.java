package io.quorate.server.members.health;

import io.quorate.protocol.Engine;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Confirms with a linearizable read that a replica has what was committed while its server was
/// down. The replica cannot tell by itself: a Raft heartbeat names only committed entries that the
/// follower holds, so it seems current until the first missing entry arrives.
///
/// A leader needs no read, and neither does a quiescent follower, which has the whole log.
final class FirstReads {
  private static final int OUTSTANDING_MAX = 256;

  private final HostedKeyspaces keyspaces;
  private final Group<?, ?> cluster;
  private final Set<Long> confirmed = ConcurrentHashMap.newKeySet();
  private final Set<Long> outstanding = ConcurrentHashMap.newKeySet();
  private volatile boolean isComplete;

  /// @param isNew whether the server has no data. It gets its votes only when it has caught up
  FirstReads(HostedKeyspaces keyspaces, Group<?, ?> cluster, boolean isNew) {
    this.keyspaces = keyspaces;
    this.cluster = cluster;
    this.isComplete = isNew;
  }

  /// Thread-safe.
  boolean isConfirmed(long group) {
    return isComplete || confirmed.contains(group);
  }

  /// Begins the reads that are missing. To be called regularly on the node's thread.
  void reconcile() {
    if (isComplete) {
      return;
    }
    boolean hasAll = confirm(cluster) && keyspaces.followsCatalogue();
    for (Group<?, ?> group : keyspaces.groups()) {
      hasAll &= confirm(group);
    }
    isComplete = hasAll;
  }

  private boolean confirm(Group<?, ?> group) {
    long number = group.number();
    Engine.Status status = group.status().engine();
    if (status.leader().isPresent() && !confirmed.contains(number)) {
      if (status.leads() || group.isQuiescent()) {
        confirmed.add(number);
      } else if (outstanding.size() < OUTSTANDING_MAX && outstanding.add(number)) {
        group.query(
            Consistency.LINEARIZABLE,
            _ -> true,
            outcome -> {
              if (outcome instanceof Outcome.Done<?>) {
                confirmed.add(number);
              }
              outstanding.remove(number);
            });
      }
    }
    return confirmed.contains(number);
  }
}
