package io.quorate.app;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.NodeStatus;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Written;
import io.quorate.testkit.CheckFailedException;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.RecordedClients;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.wire.Daemons;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Writes keys through all nodes of a cluster and records the revision of each acknowledged write,
/// which must not get lost. Meanwhile other clients read and write, and the checker verifies their
/// history.
final class AcknowledgedWrites {
  private static final int WRITERS_PER_NODE = 2;
  private static final int MORE = 100;
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration READ_TIMEOUT = Duration.ofMinutes(2);

  /// The pause between two writes of one writer. The writers must leave processor time to the
  /// servers.
  private static final Duration PAUSE = Duration.ofMillis(2);

  private static final long NOWHERE = 0;
  private static final Bytes PREFIX = Bytes.utf8("key");

  private final LocalCluster cluster;
  private final Map<String, Long> revisions = new ConcurrentSkipListMap<>();
  private final AtomicInteger next = new AtomicInteger();
  private final List<Thread> writers = new CopyOnWriteArrayList<>();
  private volatile boolean stop;

  public AcknowledgedWrites(LocalCluster cluster) {
    this.cluster = cluster;
  }

  /// An action on a cluster during writes, such as a crash.
  @FunctionalInterface
  public interface ClusterAction {
    void run() throws Exception;
  }

  /// Writes before, during and after an action.
  ///
  /// @throws CheckFailedException if writes do not succeed in the end, or the history of the
  ///   clients is not linearizable
  public void during(ClusterAction happening) throws Exception {
    stop = false;
    cluster.nodes().forEach(this::addWriters);
    RecordedClients clients =
        RecordedClients.start(cluster.nodes(), "recorded" + next.incrementAndGet() + "/");
    try (clients) {
      awaitProgress();
      happening.run();
      awaitProgress();
      LocalCluster.await(
          MORE + " answers to recorded clients",
          () -> Optional.of(clients.answers()).filter(answers -> answers >= MORE));
    } finally {
      stop = true;
      for (Thread writer : writers) {
        writer.join();
      }
      writers.clear();
    }
    clients.requireLinearizable();
  }

  /// Also writes through this node until the action ends.
  public void addWriters(ServerProcess node) {
    for (int i = 0; i < WRITERS_PER_NODE; i++) {
      writers.add(Daemons.start(() -> write(node)));
    }
  }

  private void write(ServerProcess node) {
    try (EtcdClient client = EtcdClient.of(node.endpoint(), WRITE_TIMEOUT)) {
      while (!stop) {
        Thread.sleep(PAUSE.toMillis());
        String key = "key%06d".formatted(next.incrementAndGet());
        Outcome<Written> outcome = client.put(Bytes.utf8(key), Bytes.utf8(key));
        if (outcome instanceof Outcome.Done<Written> done) {
          revisions.put(key, done.value().revision());
        } else {
          LocalCluster.pause();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits for further acknowledged writes. Some may fail meanwhile.
  public void awaitProgress() {
    int target = revisions.size() + MORE;
    LocalCluster.await(
        MORE + " more acknowledged writes",
        () -> Optional.of(revisions.size()).filter(size -> size >= target));
  }

  /// The number of acknowledged writes.
  public int count() {
    return revisions.size();
  }

  /// Checks that each node has each acknowledged write, with the acknowledged revision.
  ///
  /// @throws CheckFailedException if a write is missing
  public void verify() {
    verify(cluster.nodes());
  }

  /// As [#verify()], for some nodes.
  public void verify(List<ServerProcess> nodes) {
    Set<Long> different = new HashSet<>(revisions.values());
    require(different.size() == revisions.size(), "two writes got the same revision");
    long newest = different.stream().mapToLong(Long::longValue).max().orElse(0);
    nodes.forEach(node -> verify(node, newest));
  }

  private void verify(ServerProcess node, long newest) {
    cluster.awaitReady(node);
    LocalCluster.await(
        node.name() + " to catch up",
        () ->
            LocalCluster.status(node)
                .map(NodeStatus::revision)
                .filter(revision -> revision >= newest));
    try (EtcdClient client = EtcdClient.of(node.endpoint(), READ_TIMEOUT)) {
      Map<String, Long> found = new TreeMap<>();
      client
          .getPrefix(PREFIX, ReadLevel.SERIALIZABLE)
          .keyValues()
          .forEach(kv -> found.put(kv.key().toUtf8(), kv.modRevision()));
      revisions.forEach((key, revision) -> {
        long there = found.getOrDefault(key, NOWHERE);
        require(
            there == revision,
            "%s has %s at revision %d, and %d was acknowledged",
            node.name(),
            key,
            there,
            revision);
      });
    }
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation would be a dependency
  private static void require(boolean holds, String format, Object... values) {
    if (!holds) {
      throw new CheckFailedException(format.formatted(values));
    }
  }
}
