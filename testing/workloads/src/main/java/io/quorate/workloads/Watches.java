package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Outcome;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchOptions;
import io.quorate.client.WatchResult;
import io.quorate.client.Written;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Clients write, and others watch all their keys, one through each node. Each watcher must see
/// every acknowledged write, once, in the order of the revisions, whatever happens to its node. If
/// somebody discards the history before a watcher has it, the watcher must get what follows.
final class Watches implements Workload {
  private static final int KEYS = 10;
  private static final Duration CATCH_UP_MAX = Duration.ofMinutes(1);
  private static final long POLL_MILLIS = 20;

  /// What one watcher has seen.
  static final class Seen {
    private final String node;
    private final List<WatchEvent> events = new ArrayList<>();

    /// The revision up to which it has seen everything.
    private long revision;

    /// Between these revisions the history was discarded before the watcher had it.
    private final Map<Long, Long> gaps = new HashMap<>();

    Seen(String node) {
      this.node = node;
    }

    synchronized void add(WatchResult result) {
      switch (result) {
        case WatchResult.Changed(var last, var more) -> {
          events.addAll(more);
          revision = last;
        }
        case WatchResult.Compacted(var next) -> {
          gaps.put(revision, next);
          revision = next - 1;
        }
      }
    }

    /// Why the events break the promise, if they do.
    ///
    /// @param acknowledged the values by their revisions
    synchronized Optional<String> objection(Map<Long, String> acknowledged) {
      NavigableMap<Long, String> due = new TreeMap<>(acknowledged);
      gaps.forEach((last, next) -> due.subMap(last, false, next, false).clear());
      return Watches.objection(node, events, due);
    }

    synchronized long revision() {
      return revision;
    }
  }

  private final Setup setup;
  private final String prefix;

  /// The acknowledged values by their revisions.
  private final Map<Long, String> acknowledged = new ConcurrentSkipListMap<>();

  private final AtomicLong values = new AtomicLong();
  private final AtomicLong unknown = new AtomicLong();
  private final List<Seen> watchers = new CopyOnWriteArrayList<>();
  private final List<Watch> open = new CopyOnWriteArrayList<>();

  Watches(Setup setup) {
    this.setup = setup;
    this.prefix = setup.prefix();
    long first = setup.cluster().status().revision() + 1;
    for (EtcdClient each : setup.connections()) {
      Seen seen = new Seen(each.endpoint().toString());
      watchers.add(seen);
      Watch watch =
          each.watch(KeyRange.prefix(Bytes.utf8(prefix)), WatchOptions.DEFAULT.fromRevision(first));
      open.add(watch);
      setup.process().startThread(() -> follow(watch, seen));
    }
  }

  private static void follow(Watch watch, Seen seen) {
    try {
      while (true) {
        seen.add(watch.next());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (EtcdException _) {
      // The watch was closed, or has ended: then this watcher lacks what follows.
    }
  }

  @Override
  public String name() {
    return "watches";
  }

  @Override
  public String promise() {
    return "every change, once, in order";
  }

  @Override
  public Client client(EtcdClient connection, RandomGenerator random) {
    return () -> {
      String value = "v" + values.incrementAndGet();
      Bytes key = Bytes.utf8(prefix + random.nextInt(KEYS));
      Outcome<Written> outcome = connection.put(key, Bytes.utf8(value));
      switch (outcome) {
        case Outcome.Done<Written>(var written) -> acknowledged.put(written.revision(), value);
        case Outcome.Failed<Written> _ -> {}
        case Outcome.Unknown<Written> _ -> unknown.incrementAndGet();
      }
      return outcome instanceof Outcome.Done<Written>;
    };
  }

  @Override
  public long answers() {
    return acknowledged.size();
  }

  @Override
  public Judgement judge() {
    awaitWatchers();
    return Judgement.of(
        this,
        unknown.get(),
        watchers.stream()
            .flatMap(each -> each.objection(acknowledged).stream())
            .findFirst()
            .orElse(""));
  }

  private void awaitWatchers() {
    long newest = acknowledged.keySet().stream().mapToLong(Long::longValue).max().orElse(0);
    setup.await(
        CATCH_UP_MAX,
        POLL_MILLIS,
        () -> watchers.stream().allMatch(each -> each.revision() >= newest));
  }

  /// Why the events of a watcher break the promise, if they do.
  ///
  /// @param acknowledged the values by their revisions
  static Optional<String> objection(
      String node, List<WatchEvent> events, Map<Long, String> acknowledged) {
    for (int i = 1; i < events.size(); i++) {
      if (events.get(i).revision() <= events.get(i - 1).revision()) {
        return Optional.of(
            "the watcher at %s got revision %d after %d"
                .formatted(node, events.get(i).revision(), events.get(i - 1).revision()));
      }
    }
    Map<Long, String> found = new ConcurrentSkipListMap<>();
    events.forEach(event -> found.put(event.revision(), value(event)));
    return acknowledged.entrySet().stream()
        .filter(write -> !write.getValue().equals(found.get(write.getKey())))
        .findFirst()
        .map(write ->
            "the write of %s was acknowledged with revision %d, and the watcher at %s got %s"
                .formatted(
                    write.getValue(),
                    write.getKey(),
                    node,
                    found.getOrDefault(write.getKey(), "nothing")));
  }

  private static String value(WatchEvent event) {
    return event instanceof WatchEvent.Put(KeyValue put, _) ? put.value().toUtf8() : "a deletion";
  }

  @Override
  public void close() {
    open.forEach(Watch::close);
  }
}
