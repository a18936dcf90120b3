package io.quorate.workloads.testbed;

import io.grpc.Metadata;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyRange;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchOptions;
import io.quorate.client.WatchResult;
import io.quorate.workloads.Setup;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Watches all keys of a keyspace from their first revision on, while other workloads write. The
/// client continues at other servers by itself, and misses nothing. All watchers see the same
/// changes.
///
/// A watch of a dropped keyspace gets an error, and never continues in the next keyspace with the
/// same name. If the cluster is replaced, the watcher gets a compaction.
final class KeyspaceWatches extends TestbedWorkload {
  private static final String ALL_CHANGES = "WatchersSeeAllChanges";
  private static final long FIRST_REVISION = 1;
  private static final int PAUSE_MILLIS_MAX = 300;

  /// The mean number of results of one watch while there are faults.
  private static final int RESULTS_PER_WATCH = 60;

  private record Revision(long group, long number) {}

  private final String keyspace;
  private final Duration catchUpMax;
  private final List<Follower> followers;

  /// The events that any watcher has got from the present cluster.
  private final Map<Revision, List<WatchEvent>> seenEvents = new HashMap<>();

  /// A watch has no end by itself, so the watchers are threads that no stop waits for.
  KeyspaceWatches(
      Setup setup, Testbed testbed, String keyspace, int watchers, Duration catchUpMax) {
    super(setup, testbed, "all watchers see all changes", PAUSE_MILLIS_MAX);
    this.keyspace = keyspace;
    this.catchUpMax = catchUpMax;
    this.followers = Stream.generate(Follower::new).limit(watchers).toList();
    followers.forEach(follower -> setup.process().startThread(follower::run));
    testbed.onNewGeneration(_ -> seenEvents.clear());
  }

  @Override
  void checkAtEnd() {
    Duration deadline = testbed.time().plus(catchUpMax);
    while (!followers.stream().allMatch(Follower::hasCaughtUp)) {
      boolean hasTime = testbed.time().compareTo(deadline) < 0;
      testbed.require("WatchersCatchUp", hasTime, "a watcher is behind after %s", catchUpMax);
      pauseUpTo(PAUSE_MILLIS_MAX);
    }
  }

  private final class Follower implements Wiretap {
    /// The group of the keyspace; 0 before the first response and after the end of a watch.
    private long group;

    private long lastRevision;

    @Override
    public void served(String name, Metadata headers) {
      long serving = Wiretap.group(headers);
      testbed.require(
          "WatchesStayInTheirKeyspace",
          group == 0 || group == serving,
          "a watch of group %d continues in %d",
          group,
          serving);
      group = serving;
      countAnswer("watches: OK");
    }

    void run() {
      while (!testbed.haveFaultsEnded()) {
        watch();
        group = 0;
        pauseUpTo(PAUSE_MILLIS_MAX);
      }
    }

    private void watch() {
      lastRevision = FIRST_REVISION;
      WatchOptions options = WatchOptions.DEFAULT.fromRevision(lastRevision + 1);
      try (EtcdClient client = testbed.tapped(this).client(shuffledNodes(), TIMEOUT);
          Watch watch = client.inKeyspace(keyspace).watch(KeyRange.prefix(Bytes.EMPTY), options)) {
        while (testbed.haveFaultsEnded() || !oneIn(RESULTS_PER_WATCH)) {
          receive(watch.next());
        }
      } catch (EtcdException e) {
        testbed.count("watches: " + e.failure().code());
        requireExpected("a watch", e.failure());
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }

    private void receive(WatchResult result) {
      countAnswer("watched");
      switch (result) {
        case WatchResult.Compacted(long next)
            when isAtBeginningOfChurn() || isAtBeginningOfOldCluster(next) ->
            lastRevision = next;
        case WatchResult.Compacted(long next) -> {
          testbed.require(
              ALL_CHANGES, testbed.generation() > 0, "nobody has compacted to %d", next);
          lastRevision = Math.max(FIRST_REVISION, next - 1);
        }
        case WatchResult.Changed(_, var events) ->
            events.stream()
                .collect(
                    Collectors.groupingBy(
                        WatchEvent::revision, LinkedHashMap::new, Collectors.toList()))
                .forEach(this::check);
      }
    }

    /// The keyspace skips the revisions of the former ones with its name, before its first write.
    private boolean isAtBeginningOfChurn() {
      return keyspace.equals(KeyspaceChurn.KEYSPACE) && lastRevision == FIRST_REVISION;
    }

    /// An old cluster has no history up to its first revision, and neither have its backups.
    private boolean isAtBeginningOfOldCluster(long compacted) {
      return compacted == testbed.firstRevision()
          && (lastRevision < compacted || testbed.generation() > 0);
    }

    private void check(long revision, List<WatchEvent> events) {
      testbed.require(
          ALL_CHANGES,
          revision == lastRevision + 1,
          "revision %d after %d",
          revision,
          lastRevision);
      lastRevision = revision;
      List<WatchEvent> seen =
          seenEvents.computeIfAbsent(new Revision(group, revision), _ -> events);
      testbed.require("WatchersSeeTheSameChanges", seen.equals(events), "%s and %s", seen, events);
    }

    /// Whether this watcher has every revision that others have, or its watch has ended.
    boolean hasCaughtUp() {
      return group == 0
          || (testbed.termsByGroup().containsKey(group)
              && seenEvents.keySet().stream()
                  .noneMatch(seen -> seen.group == group && seen.number > lastRevision));
    }
  }
}
