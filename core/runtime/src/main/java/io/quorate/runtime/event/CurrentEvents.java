package io.quorate.runtime.event;

import io.quorate.runtime.event.EventDelivery.Delivered;
import io.quorate.runtime.event.NodeEvent.DiskFull;
import io.quorate.runtime.event.NodeEvent.DiskResumed;
import io.quorate.runtime.event.NodeEvent.DiskSpaceFreed;
import io.quorate.runtime.event.NodeEvent.DiskStalled;
import io.quorate.runtime.event.NodeEvent.EpochChanged;
import io.quorate.runtime.event.NodeEvent.GroupDropped;
import io.quorate.runtime.event.NodeEvent.GroupHosted;
import io.quorate.runtime.event.NodeEvent.LeaderElected;
import io.quorate.runtime.event.NodeEvent.LeaderLost;
import io.quorate.runtime.event.NodeEvent.LeaderTransferEnded;
import io.quorate.runtime.event.NodeEvent.LeaderTransferStarted;
import io.quorate.runtime.event.NodeEvent.MembersChanged;
import io.quorate.runtime.event.NodeEvent.PeerConnected;
import io.quorate.runtime.event.NodeEvent.PeerDisconnected;
import io.quorate.runtime.event.NodeEvent.QuorumSlow;
import io.quorate.runtime.event.NodeEvent.ReplicasConsistent;
import io.quorate.runtime.event.NodeEvent.ReplicasDiverged;
import io.quorate.runtime.event.NodeEvent.SnapshotInstalled;
import io.quorate.runtime.event.NodeEvent.SnapshotSent;
import io.quorate.runtime.event.NodeEvent.SnapshotTaken;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/// The events that describe the current state of a node: for each subject the latest event, until
/// another event ends it. `LeaderElected` replaces the group's previous leader event, and
/// `PeerDisconnected` removes `PeerConnected`. Their number depends on the number of groups and
/// peers, not on how many events have occurred.
///
/// One thread adds events; any thread may read them.
final class CurrentEvents {
  private enum Aspect {
    HOSTED,
    LEADER,
    MEMBERS,
    TRANSFER,
    DIVERGENCE,
    CONNECTION,
    DISK_SPACE,
    DISK_STALL
  }

  private static final Set<Aspect> GROUP_ASPECTS = EnumSet.range(Aspect.HOSTED, Aspect.DIVERGENCE);

  /// What an event is about. A new event about the same subject replaces the previous one.
  ///
  /// @param id the group or the peer, or 0
  private record Subject(Aspect aspect, long id) {}

  /// The sequence number of each subject's event. Used only by the thread that adds.
  private final Map<Subject, Long> numbers = new HashMap<>();

  private final ConcurrentSkipListMap<Long, Delivered> bySequence = new ConcurrentSkipListMap<>();

  void add(Delivered next) {
    switch (next.event()) {
      case GroupHosted(var group) -> replace(Aspect.HOSTED, group, next);
      case GroupDropped(var group) -> GROUP_ASPECTS.forEach(aspect -> remove(aspect, group));
      case LeaderElected(var group, _, _) -> replace(Aspect.LEADER, group, next);
      case LeaderLost(var group, _, _) -> replace(Aspect.LEADER, group, next);
      case EpochChanged(var group, _) -> replace(Aspect.LEADER, group, next);
      case MembersChanged(var group, _, _) -> replace(Aspect.MEMBERS, group, next);
      case LeaderTransferStarted(var group, _) -> replace(Aspect.TRANSFER, group, next);
      case LeaderTransferEnded(var group, _, _) -> remove(Aspect.TRANSFER, group);
      case ReplicasDiverged(var group, _, _, _) -> replace(Aspect.DIVERGENCE, group, next);
      case ReplicasConsistent(var group, _) -> remove(Aspect.DIVERGENCE, group);
      case PeerConnected(var peer) -> replace(Aspect.CONNECTION, peer.value(), next);
      case PeerDisconnected(var peer) -> remove(Aspect.CONNECTION, peer.value());
      case DiskFull() -> replace(Aspect.DISK_SPACE, 0, next);
      case DiskSpaceFreed() -> remove(Aspect.DISK_SPACE, 0);
      case DiskStalled() -> replace(Aspect.DISK_STALL, 0, next);
      case DiskResumed _ -> remove(Aspect.DISK_STALL, 0);
      case QuorumSlow _,
          SnapshotTaken _,
          SnapshotSent _,
          SnapshotInstalled _ -> {} // describe no state
    }
  }

  private void replace(Aspect aspect, long id, Delivered next) {
    bySequence.put(next.sequence(), next);
    Long previous = numbers.put(new Subject(aspect, id), next.sequence());
    if (previous != null) {
      bySequence.remove(previous);
    }
  }

  private void remove(Aspect aspect, long id) {
    Long previous = numbers.remove(new Subject(aspect, id));
    if (previous != null) {
      bySequence.remove(previous);
    }
  }

  /// Returns the events with sequence numbers between `after` and `before`, both exclusive.
  Collection<Delivered> between(long after, long before) {
    return bySequence.subMap(after, false, before, false).values();
  }
}
