package io.quorate.runtime.node;

import io.quorate.protocol.RequestId;
import io.quorate.runtime.replica.Replica;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The replicas of a node, in the order of their groups' numbers.
///
/// Owned by the node's thread.
final class Replicas {
  private final Map<Long, Replica<?, ?>> all = new TreeMap<>();

  /// The replicas that have something to do, or a deadline. The groups of the others are quiescent,
  /// and a run of the node does not even look at them.
  private final Map<Long, Replica<?, ?>> active = new TreeMap<>();

  /// A copy of the active replicas, which each run of the node needs. It is null after a change.
  private @Nullable List<Replica<?, ?>> copyOfActive;

  /// A hosted and active replica. Each message of a busy group asks for its replica several times.
  private @Nullable Replica<?, ?> lastActivated;

  /// The same collection at all times.
  Collection<Replica<?, ?>> all() {
    return Collections.unmodifiableCollection(all.values());
  }

  Optional<Replica<?, ?>> get(long group) {
    Replica<?, ?> last = lastActivated;
    return Optional.ofNullable(last != null && last.group() == group ? last : all.get(group));
  }

  void add(Replica<?, ?> replica) {
    all.put(replica.group(), replica);
    activate(replica);
  }

  Optional<Replica<?, ?>> remove(long group) {
    deactivate(group);
    return Optional.ofNullable(all.remove(group));
  }

  /// A hosted replica has something to do, or a deadline.
  void activate(Replica<?, ?> replica) {
    if (replica != lastActivated) {
      lastActivated = replica;
      if (active.put(replica.group(), replica) != replica) {
        copyOfActive = null;
      }
    }
  }

  /// The replicas that are active now. The list does not change when others become active.
  List<Replica<?, ?>> active() {
    if (copyOfActive == null) {
      copyOfActive = List.copyOf(active.values());
    }
    return copyOfActive;
  }

  void deactivate(Replica<?, ?> replica) {
    deactivate(replica.group());
  }

  private void deactivate(long group) {
    lastActivated = null;
    if (active.remove(group) != null) {
      copyOfActive = null;
    }
  }

  boolean haveRemovedThisNode() {
    for (Replica<?, ?> replica : all.values()) {
      if (!replica.isRemoved()) {
        return false;
      }
    }
    return !all.isEmpty();
  }

  /// Whether a member fetches a snapshot of any group.
  boolean isAnyFetched() {
    return all.values().stream().anyMatch(Replica::isBeingFetched);
  }

  /// These forwarded commands of a group were certainly not sent.
  void notSent(long group, List<RequestId> commands) {
    get(group).ifPresent(replica -> replica.notSent(commands));
  }
}
