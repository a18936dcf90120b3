package io.quorate.bench.compare;

import io.quorate.bench.load.KubernetesLoad;
import io.quorate.bench.load.LoadLoop;
import io.quorate.client.Endpoint;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The workload `kubernetes`: a [KubernetesLoad] at the rate of a usual cluster, on servers that
/// have just started, again when their code is compiled, and while one of them restarts.
final class KubernetesWorkload {
  static final int RATE = 200;
  private static final Duration WINDOW = Duration.ofSeconds(30);
  private static final int WINDOW_UPDATES = RATE * (int) WINDOW.toSeconds();
  static final long INTERVAL_NANOS = 1_000_000_000L / RATE;
  private static final int WARM_UP_UPDATES = 60_000;
  static final int GENERATOR_WARM_UP_UPDATES = 20_000;

  private KubernetesWorkload() {}

  /// Lets the JIT compilers of this process compile the load generator, first at full speed and
  /// then at the measured rate.
  static void warmUpGenerator(MeasuredCluster cluster, int updates) throws InterruptedException {
    try (KubernetesLoad load = new KubernetesLoad(cluster.startAfreshWithTls())) {
      load.warmUp(updates);
      var _ = load.update(Math.min(updates, 5 * RATE), INTERVAL_NANOS);
    }
  }

  /// @param progress gets the phase and the reason of failed requests
  static Map<Metric, Double> measure(MeasuredCluster cluster, Consumer<String> progress)
      throws InterruptedException {
    String side = cluster.side().name();
    Map<Metric, Double> sample = new EnumMap<>(Metric.class);
    List<Endpoint> endpoints = cluster.startAfreshWithTls();
    try (KubernetesLoad load = new KubernetesLoad(endpoints)) {
      long failed = measure(cluster, load, sample, Metric.coldCpuMicros, Metric.coldP99Millis);
      cluster.peakMegabytes().ifPresent(peak -> sample.put(Metric.coldPeakMegabytes, peak));
      load.reportFailures(side + " in the first window", progress);
      load.warmUp(WARM_UP_UPDATES);
      load.reportFailures(side + " in the warm-up", progress);
      cluster.awaitIdleDisks();
      List<ServerProcess> nodes = cluster.cluster().nodes();
      ThreadTime before = ThreadTime.of(ThreadTime.Kind.NODE, nodes);
      failed += measure(cluster, load, sample, Metric.warmCpuMicros, Metric.warmP99Millis);
      ThreadTime.of(ThreadTime.Kind.NODE, nodes)
          .putCostSince(before, WINDOW_UPDATES, Metric.warmNodeThreadsCpuMicros, sample);
      sample.putAll(cluster.memory());
      load.reportFailures(side + " in the warm window", progress);
      if (nodes.size() > 1) {
        failed += measureRestart(cluster, load, endpoints, sample);
        load.reportFailures(side + " during the restart", progress);
      }
      sample.put(Metric.failedRequests, (double) failed);
    }
    return sample;
  }

  /// Stops a follower and starts it again. The other members get its updates until it is ready, and
  /// the load continues for a window after that.
  ///
  /// @return the number of failed requests
  private static long measureRestart(
      MeasuredCluster measured,
      KubernetesLoad load,
      List<Endpoint> endpoints,
      Map<Metric, Double> sample)
      throws InterruptedException {
    LocalCluster cluster = measured.cluster();
    ServerProcess follower = cluster.others(cluster.leader()).getFirst();
    int index = cluster.nodes().indexOf(follower);
    load.disconnect(index);
    Duration ofOthersBefore = measured.processorTime().minus(follower.processorTime());
    LoadLoop.Tally result = new LoadLoop.Tally();
    LoadLoop loop = load.start(Long.MAX_VALUE, INTERVAL_NANOS, result);
    try {
      follower.stop();
      long started = System.nanoTime();
      follower.start();
      cluster.awaitReady(follower);
      load.connect(endpoints.get(index));
      sample.put(Metric.memberRestartSeconds, (System.nanoTime() - started) / 1e9);
      Thread.sleep(WINDOW);
    } finally {
      loop.stop();
    }
    loop.await();
    Duration used = measured.processorTime().minus(ofOthersBefore);
    sample.put(
        Metric.memberRestartCpuMicros, used.toNanos() / 1e3 / (result.done() + result.failed()));
    sample.put(Metric.memberRestartP99Millis, result.latencies().millis(0.99));
    return result.failed();
  }

  /// @return the number of failed requests
  private static long measure(
      MeasuredCluster cluster,
      KubernetesLoad load,
      Map<Metric, Double> sample,
      Metric cpu,
      Metric p99)
      throws InterruptedException {
    Duration before = cluster.processorTime();
    LoadLoop.Tally result = load.update(WINDOW_UPDATES, INTERVAL_NANOS);
    sample.put(cpu, cluster.processorTime().minus(before).toNanos() / 1e3 / WINDOW_UPDATES);
    sample.put(p99, result.latencies().millis(0.99));
    return result.failed();
  }
}
