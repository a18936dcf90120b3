package io.quorate.bench.compare;

import io.quorate.cli.MetricsPage;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// What a server has spent since its start.
record ServerCounters(
    Duration processorTime, ThreadTime compilerTime, double storedBytes, double logSyncs) {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /// In the order of the cluster's nodes.
  static List<ServerCounters> read(LocalCluster cluster) throws IOException {
    List<ServerCounters> counters = new ArrayList<>();
    for (ServerProcess server : cluster.nodes()) {
      MetricsPage metrics = MetricsPage.of(server.endpoint(), TIMEOUT);
      counters.add(
          new ServerCounters(
              server.processorTime(),
              ThreadTime.of(ThreadTime.Kind.COMPILER, List.of(server)),
              bytesOfAllKeyspaces(metrics),
              metrics.value("etcd_disk_wal_fsync_duration_seconds_count")));
    }
    return counters;
  }

  private static double bytesOfAllKeyspaces(MetricsPage metrics) {
    return metrics
        .text()
        .lines()
        .filter(line -> line.startsWith("quorate_keyspace_bytes{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  ScaleReport.ServerCost costSince(ServerCounters earlier, long requests) {
    return new ScaleReport.ServerCost(
        processorTime.minus(earlier.processorTime).toNanos() / 1e3 / requests,
        compilerTime.since(earlier.compilerTime).toNanos() / 1e3 / requests,
        (storedBytes - earlier.storedBytes) / requests,
        (logSyncs - earlier.logSyncs) / requests);
  }
}
