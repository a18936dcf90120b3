package io.quorate.protocol.leadership;

import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Chooses the member from which another one fetches a snapshot (Raft §7, where it is always the
/// leader). The first member that needs one is sent to the leader, the next ones to other members
/// with enough of the log. So one member that was away causes no work for the others, and many of
/// them do not overload the leader.
///
/// A source that holds enough of the log may have no snapshot that reaches far enough yet. It
/// reports that, and takes one.
final class SnapshotSources {
  /// After this many requests without success the next source is named. A member that is already
  /// fetching keeps its source as long as data arrives.
  private static final int REQUESTS_PER_SOURCE = 10;

  private final NodeId self;
  private final PeerLiveness liveness;

  /// The members that need a snapshot, or have one and lack the log behind it. The value counts how
  /// often a source was named.
  private final TreeMap<NodeId, Integer> catchingUp = new TreeMap<>();

  SnapshotSources(NodeId self, PeerLiveness liveness) {
    this.self = self;
    this.liveness = liveness;
  }

  /// @param holders the other members that hold as much of the log as the snapshot has to cover
  NodeId sourceFor(NodeId member, List<NodeId> holders) {
    List<NodeId> sources = new ArrayList<>();
    sources.add(self);
    holders.stream().filter(liveness::isAvailable).forEach(sources::add);
    int requests = catchingUp.merge(member, 1, Integer::sum) - 1;
    return sources.get(
        (catchingUp.headMap(member).size() + requests / REQUESTS_PER_SOURCE) % sources.size());
  }

  void forget(Predicate<NodeId> isUpToDate) {
    catchingUp.keySet().removeIf(isUpToDate);
  }

  /// Whether a member that is available still needs a snapshot, or the log behind the one it has.
  boolean hasCatchingUpFollower() {
    return catchingUp.keySet().stream().anyMatch(liveness::isAvailable);
  }
}
