package io.quorate.bench;

import io.quorate.client.Endpoint;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The workload `kubernetes`: a [KubernetesLoad] at the rate of a usual cluster, on servers that
/// have just started, and again when their code is compiled.
final class KubernetesWorkload {
  static final int RATE = 200;
  private static final Duration WINDOW = Duration.ofSeconds(30);
  private static final int WARM_UP_UPDATES = 60_000;

  private KubernetesWorkload() {}

  static Map<Metric, Double> measure(MeasuredCluster cluster) throws InterruptedException {
    Map<Metric, Double> sample = new EnumMap<>(Metric.class);
    List<Endpoint> endpoints = cluster.startAfreshWithTls();
    try (KubernetesLoad load = new KubernetesLoad(endpoints)) {
      long failed = measure(cluster, load, sample, Metric.coldCpuMicros, Metric.coldP99Millis);
      cluster.peakMegabytes().ifPresent(peak -> sample.put(Metric.coldPeakMegabytes, peak));
      load.warmUp(WARM_UP_UPDATES);
      cluster.awaitIdleDisks();
      failed += measure(cluster, load, sample, Metric.warmCpuMicros, Metric.warmP99Millis);
      sample.put(Metric.failedRequests, (double) failed);
    }
    sample.putAll(cluster.memory());
    return sample;
  }

  /// @return the number of failed requests
  private static long measure(
      MeasuredCluster cluster,
      KubernetesLoad load,
      Map<Metric, Double> sample,
      Metric cpu,
      Metric p99)
      throws InterruptedException {
    int updates = RATE * (int) WINDOW.toSeconds();
    Duration before = cluster.processorTime();
    LoadLoop.Tally result = load.update(updates, WINDOW.toNanos() / updates);
    sample.put(cpu, cluster.processorTime().minus(before).toNanos() / 1e3 / updates);
    sample.put(p99, result.latencies().millis(0.99));
    return result.failed();
  }
}
