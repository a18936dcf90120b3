package io.quorate.bench.compare;

import io.quorate.bench.load.KubernetesLoad;
import io.quorate.bench.load.LoadLoop;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The workload `node-leases`: the lease objects of a very large Kubernetes cluster. It looks for
/// the highest rate at which the latency stays low through a compaction.
final class NodeLeaseWorkload {
  static final int P99_MILLIS_MAX = 50;

  /// Updates per second. The last one is that of 130,000 nodes.
  private static final List<Integer> RATES =
      List.of(300, 450, 700, 1000, 1500, 2200, 3200, 4600, 6500, 9200, 13_000);

  private static final int SECONDS = 10;

  /// The latency at this rate is reported.
  private static final int REPORTED_RATE = 1000;

  /// After so many rates in a row with a longer latency, none above the reported one is tried.
  private static final int MISSES_MAX = 2;

  private NodeLeaseWorkload() {}

  static Map<Metric, Double> measure(MeasuredCluster cluster) throws InterruptedException {
    Map<Metric, Double> sample = new EnumMap<>(Metric.class);
    KubernetesLoad.Resource leases = KubernetesLoad.Resource.NODE_LEASES;
    try (KubernetesLoad load = new KubernetesLoad(cluster.startAfreshWithTls(), leases)) {
      load.warmUp(leases.objects());
      long begun = System.nanoTime();
      long failed = load.update(leases.objects(), 0).failed();
      sample.put(Metric.mostUpdatesPerSecond, leases.objects() * 1e9 / (System.nanoTime() - begun));
      load.compact();
      cluster.awaitIdleDisks();
      sample.put(Metric.promptUpdatesPerSecond, 0.0);
      int misses = 0;
      for (int rate : RATES) {
        if (misses >= MISSES_MAX && rate > REPORTED_RATE) {
          break;
        }
        CompletableFuture<Void> compaction =
            CompletableFuture.runAsync(
                load::compact, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
        LoadLoop.Tally result = load.update(rate * SECONDS, 1_000_000_000L / rate);
        compaction.join();
        failed += result.failed();
        double p99 = result.latencies().millis(0.99);
        if (rate == REPORTED_RATE) {
          sample.put(Metric.promptP99Millis, p99);
        }
        if (p99 < P99_MILLIS_MAX && result.failed() == 0) {
          misses = 0;
          sample.put(Metric.promptUpdatesPerSecond, (double) rate);
        } else {
          misses++;
        }
      }
      sample.put(Metric.failedRequests, (double) failed);
    }
    sample.putAll(cluster.memory());
    return sample;
  }
}
