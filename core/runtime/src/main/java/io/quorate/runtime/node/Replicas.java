package io.quorate.runtime.node;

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
public final class Replicas {
  private final Map<Long, Replica<?, ?>> all = new TreeMap<>();

  /// The replicas that have something to do, or a deadline. The groups of the others are quiescent,
  /// and a run of the node does not even look at them.
  private final Map<Long, Replica<?, ?>> active = new TreeMap<>();

  /// A copy of those, which each run of the node needs. It is null after a change.
  private @Nullable List<Replica<?, ?>> copyOfActive;

  /// A hosted and active replica. Each message of a busy group asks for its replica several times.
  private @Nullable Replica<?, ?> lastActivated;

  /// The same collection at all times.
  Collection<Replica<?, ?>> all() {
    return Collections.unmodifiableCollection(all.values());
  }

  Optional<Replica<?, ?>> get(long group) {
    Replica<?, ?> last = lastActivated;
    return Optional.ofNullable(last != null && last.group == group ? last : all.get(group));
  }

  /// Whether this replica was not removed.
  public boolean hosts(Replica<?, ?> replica) {
    return replica == lastActivated || all.get(replica.group) == replica;
  }

  void add(Replica<?, ?> replica) {
    all.put(replica.group, replica);
    activate(replica);
  }

  Optional<Replica<?, ?>> remove(long group) {
    deactivate(group);
    return Optional.ofNullable(all.remove(group));
  }

  /// A replica has something to do, or a deadline. One that was removed ends what it was given.
  public void activate(Replica<?, ?> replica) {
    if (replica == lastActivated) {
      return;
    }
    if (hosts(replica)) {
      lastActivated = replica;
      if (active.put(replica.group, replica) != replica) {
        copyOfActive = null;
      }
    } else {
      replica.stop();
    }
  }

  /// Those that are active now; others may become so while the caller goes through them.
  List<Replica<?, ?>> active() {
    if (copyOfActive == null) {
      copyOfActive = List.copyOf(active.values());
    }
    return copyOfActive;
  }

  void deactivate(Replica<?, ?> replica) {
    deactivate(replica.group);
  }

  private void deactivate(long group) {
    lastActivated = null;
    if (active.remove(group) != null) {
      copyOfActive = null;
    }
  }
}
