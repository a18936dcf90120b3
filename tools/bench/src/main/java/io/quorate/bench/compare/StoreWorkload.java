package io.quorate.bench.compare;

import io.quorate.bench.load.OpenLoopPuts;
import io.quorate.bytes.Bytes;
import io.quorate.client.Amount;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyPlan;
import io.quorate.client.KeyRange;
import io.quorate.client.LoadGenerator;
import io.quorate.client.LoadPlan;
import io.quorate.client.LoadProgress;
import io.quorate.client.Operation;
import io.quorate.client.Outcome;
import io.quorate.client.ReadOptions;
import io.quorate.testkit.CheckFailedException;
import io.quorate.testkit.ServerProcess;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The workload `store`: puts exactly the same keys and values into a new cluster, whichever server
/// it is, and measures what it costs to keep them.
///
/// @param puts the number of puts; they go round the keys
/// @param valueSize in bytes
@SuppressWarnings("deprecation") // the load generator is deprecated for users only
record StoreWorkload(long puts, long keys, int valueSize) {
  private static final int KEY_SIZE = 16;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// Ranges before the measured ones, for the client and the cache.
  private static final int WARM_UP_PASSES = 50;

  /// The servers have no warm code after the restart, so that they need some puts before the
  /// latencies of others mean anything.
  private static final int WARM_UP_PUTS_DIVISOR = 10;

  /// Puts per second during the compaction.
  private static final int RATE = 1_000;

  private static final Duration OPEN_LOOP_WARM_UP = Duration.ofSeconds(3);

  /// The puts before the compaction and during it are measured for this time. A longer compaction
  /// is measured to its end.
  private static final Duration WINDOW = Duration.ofSeconds(10);

  private static final Duration COMPACTION_TIMEOUT = Duration.ofMinutes(10);

  /// Measures one cluster, which is new at first.
  Map<Metric, Double> measure(MeasuredCluster cluster, Consumer<LoadProgress> progress)
      throws InterruptedException {
    Map<Metric, Double> sample = new EnumMap<>(Metric.class);
    cluster.startAfresh();
    List<ProcessNumbers> before = cluster.io();
    sample.put(Metric.failedRequests, (double) put(cluster, puts, progress));
    cluster.awaitIdleDisks();
    cluster
        .writtenSince(before)
        .ifPresent(bytes ->
            sample.put(Metric.writtenPerByte, (double) bytes / puts / (KEY_SIZE + valueSize)));
    sample.putAll(cluster.memory());

    for (int i = 0; i < WARM_UP_PASSES; i++) {
      rangesPerSecond(cluster, ReadOptions.DEFAULT);
    }
    sample.put(Metric.cachedRangesPerSecond, rangesPerSecond(cluster, ReadOptions.DEFAULT));
    sample.put(Metric.historicalRangesPerSecond, historicalRangesPerSecond(cluster));
    sample.put(Metric.restartSeconds, cluster.restart().toNanos() / 1e9);
    sample.put(Metric.restartedRangesPerSecond, rangesPerSecond(cluster, ReadOptions.DEFAULT));

    put(cluster, puts / WARM_UP_PUTS_DIVISOR, progress);
    compact(cluster, sample);
    return sample;
  }

  /// Puts one key after the other.
  ///
  /// @return the number of failed puts
  private long put(MeasuredCluster cluster, long count, Consumer<LoadProgress> progress)
      throws InterruptedException {
    Workload clients = Workload.parse(Workload.STORE);
    List<Endpoint> endpoints =
        cluster.cluster().nodes().stream().map(ServerProcess::endpoint).toList();
    LoadPlan plan =
        new LoadPlan(
            endpoints,
            clients.connections(),
            clients.clients(),
            new Operation.Put(valueSize),
            new KeyPlan(KEY_SIZE, keys, true),
            false,
            0,
            new Amount.Requests(count),
            TIMEOUT,
            1,
            1);
    try (LoadGenerator generator = LoadGenerator.connect(plan, progress)) {
      return generator.measure().failed();
    }
  }

  /// Reads values that were replaced long ago, so no cache contains them. The revision is late
  /// enough for all keys to exist.
  private double historicalRangesPerSecond(MeasuredCluster cluster) {
    long revision;
    try (EtcdClient client = EtcdClient.of(cluster.cluster().leader().endpoint(), TIMEOUT)) {
      revision = client.status().revision() - Math.max(0, puts - 2 * keys);
    }
    return rangesPerSecond(cluster, ReadOptions.DEFAULT.atRevision(revision));
  }

  /// Reads all keys once, in ranges, with one client of the leader.
  private double rangesPerSecond(MeasuredCluster cluster, ReadOptions options) {
    try (EtcdClient client = EtcdClient.of(cluster.cluster().leader().endpoint(), TIMEOUT)) {
      client.status(); // connects
      long begun = System.nanoTime();
      long ranges = 0;
      long found = 0;
      for (long first = 0; first < keys; first += Workload.SCANNED_KEYS) {
        KeyRange range = KeyRange.between(key(first), key(first + Workload.SCANNED_KEYS));
        found += client.get(range, options).keyValues().size();
        ranges++;
      }
      double seconds = (System.nanoTime() - begun) / 1e9;
      if (found != Math.min(keys, puts)) {
        throw new CheckFailedException(
            "%s has %,d keys instead of %,d"
                .formatted(cluster.side(), found, Math.min(keys, puts)));
      }
      return ranges / seconds;
    }
  }

  private static Bytes key(long number) {
    return Bytes.utf8("%016d".formatted(number));
  }

  /// Discards all old versions while others write.
  private static void compact(MeasuredCluster cluster, Map<Metric, Double> sample)
      throws InterruptedException {
    List<ServerProcess> nodes = cluster.cluster().nodes();
    OpenLoopPuts warmUp = OpenLoopPuts.begin(nodes, RATE);
    Thread.sleep(OPEN_LOOP_WARM_UP);
    warmUp.end();

    OpenLoopPuts writers = OpenLoopPuts.begin(nodes, RATE);
    Thread.sleep(WINDOW);
    writers.setActive(true);
    Duration took = compact(cluster.cluster().leader());
    if (took.compareTo(WINDOW) < 0) {
      Thread.sleep(WINDOW.minus(took));
    }
    OpenLoopPuts.Result result = writers.end();
    sample.put(Metric.compactionSeconds, took.toNanos() / 1e9);
    sample.put(Metric.putP999Millis, result.without().p999Millis());
    sample.put(Metric.compactingPutP999Millis, result.during().p999Millis());
  }

  private static Duration compact(ServerProcess leader) {
    try (EtcdClient client = EtcdClient.of(leader.endpoint(), COMPACTION_TIMEOUT)) {
      long revision = client.status().revision();
      long begun = System.nanoTime();
      if (!(client.compactPhysically(revision) instanceof Outcome.Done<?>)) {
        throw new CheckFailedException("%s did not compact its history".formatted(leader.name()));
      }
      return Duration.ofNanos(System.nanoTime() - begun);
    }
  }
}
