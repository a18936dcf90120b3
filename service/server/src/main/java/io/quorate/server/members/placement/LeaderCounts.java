package io.quorate.server.members.placement;

import io.quorate.protocol.NodeId;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// How many keyspaces each member leads. What a hosted replica knows replaces what the planner has
/// announced.
final class LeaderCounts {
  /// By group; empty for one that does not count.
  private final Map<Long, Optional<NodeId>> seen = new HashMap<>();

  private final Map<NodeId, Integer> counts = new TreeMap<>();
  private Map<Long, NodeId> announced = Map.of();

  Map<NodeId, Integer> byMember() {
    return Collections.unmodifiableMap(counts);
  }

  boolean hasAnnouncement() {
    return !announced.isEmpty();
  }

  void announce(Map<Long, NodeId> leaders) {
    announced.keySet().stream()
        .filter(group -> !seen.containsKey(group))
        .forEach(group -> count(group, -1));
    announced = leaders;
    announced.keySet().stream()
        .filter(group -> !seen.containsKey(group))
        .forEach(group -> count(group, 1));
  }

  void see(long group, NodeId leader) {
    replace(group, Optional.of(leader));
  }

  void exclude(long group) {
    replace(group, Optional.empty());
  }

  /// The announcement applies again.
  void forget(long group) {
    count(group, -1);
    seen.remove(group);
    count(group, 1);
  }

  private void replace(long group, Optional<NodeId> leader) {
    if (!leader.equals(seen.get(group))) {
      count(group, -1);
      seen.put(group, leader);
      count(group, 1);
    }
  }

  private void count(long group, int change) {
    seen.getOrDefault(group, Optional.ofNullable(announced.get(group)))
        .ifPresent(leader -> counts.merge(leader, change, Integer::sum));
  }
}
