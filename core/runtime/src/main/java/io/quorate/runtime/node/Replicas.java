package io.quorate.runtime.node;

import io.quorate.protocol.RequestId;
import io.quorate.runtime.replica.Replica;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The replicas of a node, in the order of their groups' numbers.
///
/// Owned by the node's thread.
final class Replicas {
  private final Map<Long, Replica<?, ?>> all = new TreeMap<>();

  /// The same replicas. Each message asks for one of them.
  private final Map<Long, Replica<?, ?>> byGroup = new HashMap<>();

  /// The same collection at all times.
  Collection<Replica<?, ?>> all() {
    return Collections.unmodifiableCollection(all.values());
  }

  Optional<Replica<?, ?>> get(long group) {
    return Optional.ofNullable(byGroup.get(group));
  }

  void add(Replica<?, ?> replica) {
    all.put(replica.group(), replica);
    byGroup.put(replica.group(), replica);
  }

  Optional<Replica<?, ?>> remove(long group) {
    byGroup.remove(group);
    return Optional.ofNullable(all.remove(group));
  }

  boolean haveRemovedThisNode() {
    for (Replica<?, ?> replica : all.values()) {
      if (!replica.isRemoved()) {
        return false;
      }
    }
    return !all.isEmpty();
  }

  /// These forwarded commands of a group were certainly not sent.
  void notSent(long group, List<RequestId> commands) {
    get(group).ifPresent(replica -> replica.notSent(commands));
  }
}
