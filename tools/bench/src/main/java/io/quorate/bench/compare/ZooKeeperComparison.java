package io.quorate.bench.compare;

import io.quorate.bench.load.LoadReport;
import io.quorate.bench.load.ZooKeeperLoad;
import io.quorate.bench.load.ZooKeeperLoad.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Compares this server with ZooKeeper, both with ZooKeeper's protocol. The load comes from this
/// process.
final class ZooKeeperComparison {
  private static final List<Workload> WORKLOADS =
      List.of(
          new Workload(Request.setData.name(), false),
          new Workload(Request.create.name(), false),
          new Workload(Request.getData.name(), false),
          new Workload(Request.setData.name(), true));

  /// A round ends when its servers have been idle for so long.
  private static final Duration IDLE = Duration.ofMillis(500);

  private final ZooKeeperServers ours;
  private final ZooKeeperServers theirs;
  private final int valueSize;

  ZooKeeperComparison(ZooKeeperServers ours, ZooKeeperServers theirs, int valueSize) {
    this.ours = ours;
    this.theirs = theirs;
    this.valueSize = valueSize;
  }

  /// @param requests in each round
  /// @param warmUp of each workload, for both. As in the rounds, one client sends only a part of
  ///   them
  List<Comparison.Result> measure(int rounds, long requests, long warmUp)
      throws IOException, InterruptedException {
    List<Comparison.Result> results = new ArrayList<>();
    prepare(ours);
    prepare(theirs);
    for (Workload workload : WORKLOADS) {
      long unmeasured = workload.requests(warmUp);
      round(ours, workload, unmeasured);
      round(theirs, workload, unmeasured);
      List<Map<Metric, Double>> ourRounds = new ArrayList<>();
      List<Map<Metric, Double>> theirRounds = new ArrayList<>();
      for (int i = 0; i < rounds; i++) {
        ourRounds.add(round(ours, workload, workload.requests(requests)));
        theirRounds.add(round(theirs, workload, workload.requests(requests)));
      }
      results.add(Comparison.Result.of(workload, ourRounds, theirRounds));
    }
    return results;
  }

  private void prepare(ZooKeeperServers servers) throws IOException {
    try (ZooKeeperLoad load = new ZooKeeperLoad(servers.endpoints(), 1, valueSize)) {
      load.prepare();
    }
  }

  private Map<Metric, Double> round(ZooKeeperServers servers, Workload workload, long requests)
      throws IOException, InterruptedException {
    try (ZooKeeperLoad load =
        new ZooKeeperLoad(servers.endpoints(), workload.connections(), valueSize)) {
      Duration before = servers.processorTime();
      ThreadTime threadsBefore = ThreadTime.of(ThreadTime.Kind.NODE, servers.nodes());
      LoadReport report =
          LoadReport.measure(
              workload.name(),
              workload.clients(),
              workload.connections(),
              () ->
                  load.measure(
                      Request.valueOf(workload.operation()), workload.clients(), requests));
      Duration used = BackgroundWork.await(servers::processorTime, IDLE).minus(before);
      Map<Metric, Double> sample = new EnumMap<>(Metric.class);
      sample.put(Metric.requestsPerSecond, report.requestsPerSecond());
      sample.put(Metric.p50Millis, report.latencyMicros().p50() / 1e3);
      sample.put(Metric.p99Millis, report.latencyMicros().p99() / 1e3);
      sample.put(Metric.nodesCpuMicrosPerRequest, used.toNanos() / 1e3 / requests);
      ThreadTime.of(ThreadTime.Kind.NODE, servers.nodes())
          .putCostSince(threadsBefore, requests, Metric.nodeThreadsCpuMicrosPerRequest, sample);
      sample.put(Metric.clientCpuMicrosPerRequest, report.clientCpuMicrosPerRequest());
      return sample;
    }
  }
}
