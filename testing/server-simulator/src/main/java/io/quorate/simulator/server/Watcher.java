package io.quorate.simulator.server;

import io.grpc.Metadata;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyRange;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchOptions;
import io.quorate.client.WatchResult;
import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Watches all keys of a keyspace from their first revision on. The client continues at other
/// servers by itself, and misses nothing. All watchers see the same changes.
///
/// A watch of a dropped keyspace gets an error, and never continues in the next keyspace with the
/// same name. If the cluster is replaced, the watcher gets a compaction.

final class Watcher extends JavaClient {
  private static final Rule ALL_CHANGES = new Rule("WatchersSeeAllChanges");
  private static final Rule SAME_CHANGES = new Rule("WatchersSeeTheSameChanges");
  private static final Rule SAME_KEYSPACE = new Rule("WatchesStayInTheirKeyspace");

  private static final long FIRST_REVISION = 1;

  /// One of this number of results is the last one of a watch, while there are faults.
  private static final int LAST_RESULTS = 60;

  /// What all watchers of a cluster have seen.
  static final class Changes {
    private record Revision(long group, long number) {}

    private final Map<Revision, List<WatchEvent>> events = new HashMap<>();
    private final Map<Long, Long> last = new HashMap<>();

    private void add(long group, long revision, List<WatchEvent> seen) {
      List<WatchEvent> known = events.putIfAbsent(new Revision(group, revision), seen);
      SAME_CHANGES.require(known == null || known.equals(seen), "%s and %s", known, seen);
      last.merge(group, revision, Math::max);
    }

    /// The cluster was replaced, and its revisions begin again.
    void clear() {
      events.clear();
      last.clear();
    }
  }

  private final String keyspace;
  private final Changes changes;

  /// The group of the keyspace; 0 before the first answer and after the end of a watch.
  private long group;

  private long last;

  Watcher(ServerWorld world, String keyspace, Changes changes) {
    super(world, 300);
    this.keyspace = keyspace;
    this.changes = changes;
  }

  @Override
  public void served(String name, Metadata headers) {
    long serving = group(headers);
    SAME_KEYSPACE.require(
        group == 0 || group == serving, "a watch of group %d continues in %d", group, serving);
    group = serving;
  }

  /// A watch has no end by itself.
  @Override
  boolean waiting() {
    return false;
  }

  @Override
  void step() {
    last = FIRST_REVISION;
    try (EtcdClient client = process.client(nodes(), TIMEOUT);
        Watch watch =
            client
                .inKeyspace(keyspace)
                .watch(KeyRange.prefix(Bytes.EMPTY), WatchOptions.DEFAULT.fromRevision(last + 1))) {
      while (isStopped() || random.nextInt(LAST_RESULTS) > 0) {
        received(watch.next());
      }
    } catch (EtcdException e) {
      world.count("watches: " + e.failure().code());
      requireExpected("a watch", e.failure());
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    group = 0;
  }

  private void received(WatchResult result) {
    world.count("watched");
    switch (result) {
      case WatchResult.Compacted(long next) -> {
        ALL_CHANGES.require(world.wasReplaced(), "nobody has compacted up to %d", next);
        last = Math.max(FIRST_REVISION, next - 1);
      }
      case WatchResult.Changed(_, var events) ->
          events.stream()
              .collect(
                  Collectors.groupingBy(
                      WatchEvent::revision, LinkedHashMap::new, Collectors.toList()))
              .forEach((revision, ofRevision) -> {
                ALL_CHANGES.require(
                    revision == last + 1,
                    "events of revision %d after those of %d",
                    revision,
                    last);
                last = revision;
                changes.add(group, revision, ofRevision);
              });
    }
  }

  /// Whether it has seen all that others have, or its watch has ended.
  ///
  /// @param present the groups that exist
  boolean isComplete(List<Long> present) {
    return group == 0 || (present.contains(group) && last >= changes.last.getOrDefault(group, 0L));
  }
}
