package io.quorate.bench.compare;

import io.quorate.bench.load.LoadReport;
import io.quorate.bench.load.ZooKeeperLoad;
import io.quorate.bench.load.ZooKeeperLoad.Request;
import io.quorate.client.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Compares this server with ZooKeeper or with another build, both with ZooKeeper's protocol. The
/// load comes from this process.
final class ZooKeeperComparison {
  private static final List<Workload> WORKLOADS =
      List.of(
          new Workload(Request.setData.name(), false),
          new Workload(Request.create.name(), false),
          new Workload(Request.getData.name(), false),
          new Workload(Request.setData.name(), true));

  /// A round ends when its servers have been idle for so long.
  private static final Duration IDLE = Duration.ofMillis(200);

  /// Many clients do not warm up the code that runs once for each batch.
  private static final int SINGLE_WARM_UP_DIVISOR = 5;

  private final ZooKeeperServers ours;
  private final ZooKeeperServers theirs;
  private final int valueSize;

  ZooKeeperComparison(ZooKeeperServers ours, ZooKeeperServers theirs, int valueSize) {
    this.ours = ours;
    this.theirs = theirs;
    this.valueSize = valueSize;
  }

  /// The workload of this name, if it is one of this comparison.
  static Optional<Workload> workload(String name) {
    return WORKLOADS.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /// @param requests in each round
  /// @param warmUp of each workload, for both. As in the rounds, one client sends only a part of
  ///   them
  List<Comparison.Result> measure(PairedRounds rounds, long requests, long warmUp)
      throws IOException, InterruptedException {
    List<Comparison.Result> results = new ArrayList<>();
    prepare(ours);
    prepare(theirs);
    for (Workload workload : WORKLOADS) {
      long unmeasured = Math.max(1, workload.single() ? warmUp / SINGLE_WARM_UP_DIVISOR : warmUp);
      round(ours, workload, unmeasured);
      round(theirs, workload, unmeasured);
      long measured = workload.requests(requests);
      results.add(
          rounds.measure(
              workload,
              () -> round(ours, workload, measured),
              () -> round(theirs, workload, measured)));
    }
    return results;
  }

  private void prepare(ZooKeeperServers servers) throws IOException {
    try (ZooKeeperLoad load = new ZooKeeperLoad(servers.endpoints(), 1, valueSize)) {
      load.prepare();
    }
  }

  /// A follower forwards each write, so the latency at one server would depend on the election. A
  /// single client therefore visits each server, and the round has the mean of their figures.
  private Map<Metric, Double> round(ZooKeeperServers servers, Workload workload, long requests)
      throws InterruptedException {
    List<List<Endpoint>> visits =
        workload.single()
            ? servers.endpoints().stream().map(List::of).toList()
            : List.of(servers.endpoints());
    Map<Metric, Double> mean = new EnumMap<>(Metric.class);
    for (List<Endpoint> endpoints : visits) {
      visit(servers, endpoints, workload, Math.ceilDiv(requests, visits.size()))
          .forEach((metric, value) -> mean.merge(metric, value / visits.size(), Double::sum));
    }
    return mean;
  }

  private Map<Metric, Double> visit(
      ZooKeeperServers servers, List<Endpoint> endpoints, Workload workload, long requests)
      throws InterruptedException {
    try (ZooKeeperLoad load = new ZooKeeperLoad(endpoints, workload.connections(), valueSize)) {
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
      sample.put(Metric.failedRequests, (double) report.failed());
      return sample;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
