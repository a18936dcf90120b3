package io.quorate.simulator.server;

import io.quorate.client.WatchEvent;
import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Watches a keyspace that is dropped and created again, or whose cluster is wiped. It never waits
/// in vain.
///
/// If the cluster is wiped, a watch of the default keyspace waits for the revision with which it
/// continues, as in etcd.
final class KeyspaceWatcher extends Watcher {
  private static final Rule SAME_CHANGES = new Rule("WatchersSeeTheSameChanges");

  /// What all watchers have seen.
  static final class Changes {
    private record Place(long group, long revision, String key) {}

    private final Map<Place, WatchEvent> events = new HashMap<>();
    private final Map<Long, Long> last = new HashMap<>();

    private void add(long group, WatchEvent event) {
      Place place = new Place(group, event.revision(), event.key().toUtf8());
      WatchEvent known = events.putIfAbsent(place, event);
      SAME_CHANGES.require(
          known == null || known.equals(event), "%s is %s and %s", place, known, event);
      last.merge(group, event.revision(), Math::max);
    }

    /// The cluster was wiped, and its revisions begin again.
    void clear() {
      events.clear();
      last.clear();
    }
  }

  private final Changes changes;

  KeyspaceWatcher(ServerWorld world, String keyspace, Changes changes) {
    super(world, 1000, keyspace);
    this.changes = changes;
  }

  @Override
  void received(long from, WatchEvent event) {
    changes.add(from, event);
  }

  /// Whether it has seen all changes of its keyspace, or knows that it was dropped.
  ///
  /// @param present the groups that exist
  boolean isComplete(List<Long> present) {
    return group() == 0
        || (present.contains(group()) && last() >= changes.last.getOrDefault(group(), 0L));
  }
}
