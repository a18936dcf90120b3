package io.quorate.simulator.server;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.Outcome;
import io.quorate.client.ReadOptions;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchOptions;
import io.quorate.client.WatchResult;
import io.quorate.client.Written;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// One keyspace with a writer, and the model with which its restores are compared: all changes, as
/// a watcher has seen them.
final class ArchivedTenant {
  private static final int KEYS = 12;
  private static final int PAUSE_MILLIS_MAX = 700;
  private static final int LARGE_VALUE_BYTES = 200_000;
  private static final KeyRange ALL = KeyRange.prefix(Bytes.utf8("k"));

  /// A write that has made a revision.
  record Write(Instant begun, Instant acknowledged, long revision) {}

  final String name;
  final long group;
  private final SimulatedClientProcess process;
  private final EtcdClient client;
  private final InstantSource clock;
  private final List<WatchEvent> history = new ArrayList<>();
  private final List<Write> writes = new ArrayList<>();
  private long seenRevision;
  private boolean isWriting = true;
  private boolean isWatching = true;

  ArchivedTenant(SimulatedCluster cluster, String name, long group, InstantSource clock) {
    this.name = name;
    this.group = group;
    this.clock = clock;
    this.process = cluster.clientProcess();
    this.client =
        process
            .via(ClientRoute.DIRECT)
            .client(cluster.endpoints(), Duration.ofSeconds(4))
            .inKeyspace(name);
    // The keyspace is new, so its first revision is that of an empty one.
    process.startThread(this::watch);
  }

  EtcdClient client() {
    return client;
  }

  List<Write> writes() {
    return writes;
  }

  /// The model is complete up to this revision.
  long seenRevision() {
    return seenRevision;
  }

  SortedMap<Bytes, KeyValue> keysAt(long revision) {
    SortedMap<Bytes, KeyValue> keys = new TreeMap<>();
    for (WatchEvent event : history) {
      switch (event) {
        case WatchEvent.Put(var put, _) when put.modRevision() <= revision ->
            keys.put(put.key(), put);
        case WatchEvent.Delete(var key, var at, _) when at <= revision -> keys.remove(key);
        default -> {}
      }
    }
    return keys;
  }

  void stopWriting() {
    isWriting = false;
  }

  /// To be called before the keyspace is dropped.
  void close() {
    isWriting = false;
    isWatching = false;
    client.close();
  }

  private void watch() {
    while (isWatching) {
      try {
        if (seenRevision == 0) {
          seenRevision = client.get(ALL, ReadOptions.DEFAULT).revision();
          process.startThread(this::write);
        }
        follow();
      } catch (EtcdException _) {
        process.pauseUpTo(PAUSE_MILLIS_MAX);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  private void follow() throws InterruptedException {
    try (Watch watch = client.watch(ALL, WatchOptions.DEFAULT.fromRevision(seenRevision + 1))) {
      while (isWatching) {
        for (WatchEvent event : ((WatchResult.Changed) watch.next()).events()) {
          history.add(event);
          seenRevision = event.revision();
        }
      }
    }
  }

  private void write() {
    while (isWriting) {
      Instant begun = clock.instant();
      try {
        step(process.random())
            .ifPresent(revision -> writes.add(new Write(begun, clock.instant(), revision)));
      } catch (EtcdException _) {
        // The model has the write if it was executed.
      }
      process.pauseUpTo(PAUSE_MILLIS_MAX);
    }
  }

  /// Compactions go as far as the model allows, which is mostly the present revision.
  private OptionalLong step(RandomGenerator random) {
    Bytes key = Bytes.utf8("k" + random.nextInt(KEYS));
    Bytes value = Bytes.utf8("v" + random.nextInt());
    int kind = random.nextInt(40);
    if (kind < 4) {
      var _ = client.compact(seenRevision);
    } else if (kind < 7) {
      var _ = client.delete(key);
    } else if (kind < 9) {
      var _ = client.deletePrefix(Bytes.utf8("k1"));
    } else if (kind < 14) {
      try (Lease lease = client.lease(Duration.ofSeconds(RandomArchives.LEASE_SECONDS))) {
        var _ = client.put(key, value, lease);
        process.pauseUpTo(3 * PAUSE_MILLIS_MAX);
      }
    } else {
      Bytes written = kind == 14 ? Bytes.wrap(new byte[LARGE_VALUE_BYTES]) : value;
      if (client.put(key, written) instanceof Outcome.Done(Written done)) {
        return OptionalLong.of(done.revision());
      }
    }
    return OptionalLong.empty();
  }
}
