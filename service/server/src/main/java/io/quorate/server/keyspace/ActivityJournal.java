package io.quorate.server.keyspace;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedMap;

/// Says in which keyspaces anything has happened since an earlier time, to any number of readers.
/// Unlike a [visit][KeyspaceVisits], it knows of a step before the step's messages leave.
///
/// Used on the node's thread.
public final class ActivityJournal {
  private static final int REMOVALS_MAX = 1000;

  /// @param removed groups; one that has returned is also among the `keyspaces`
  public record Activity(List<Keyspace> keyspaces, List<Long> removed) {}

  private record Removal(long version, long group) {}

  /// The version of each keyspace's last activity, in ascending order.
  private final SequencedMap<Keyspace, Long> versions = new LinkedHashMap<>();

  private final Queue<Removal> removals = new ArrayDeque<>();
  private long version = 1;
  private long oldestKnown = 1;

  void add(Keyspace keyspace) {
    versions.putLast(keyspace, version);
  }

  /// Does nothing for a keyspace that was removed.
  public void note(Keyspace keyspace) {
    Long last = versions.get(keyspace);
    if (last != null && last != version) {
      add(keyspace);
    }
  }

  void remove(Keyspace keyspace) {
    versions.remove(keyspace);
    removals.add(new Removal(version, keyspace.entry().group()));
    if (removals.size() > REMOVALS_MAX) {
      oldestKnown = removals.remove().version;
    }
  }

  /// Returns a version that covers all activity until now, and none that follows.
  public long endVersion() {
    return version++;
  }

  /// Empty if the version is too old, or was never returned.
  public Optional<Activity> since(long known) {
    if (known < oldestKnown || known >= version) {
      return Optional.empty();
    }
    return Optional.of(
        new Activity(
            versions.reversed().entrySet().stream()
                .takeWhile(each -> each.getValue() > known)
                .map(Map.Entry::getKey)
                .toList(),
            removals.stream().filter(each -> each.version > known).map(Removal::group).toList()));
  }
}
