package io.quorate.bench.compare;

import io.quorate.bench.load.LoadProcess.Measurement;
import io.quorate.bench.load.Quantiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Runs a [TenantWorkload] on a cluster for each server and number of tenants. All clusters stay up
/// and take turns.
final class TenantRun {
  /// The load generator needs this part of the servers' warm-up.
  private static final int GENERATOR_WARM_UP_DIVISOR = 3;

  private final TenantComparison.Setting setting;
  private final List<Integer> tenantCounts;
  private final Path folder;
  private final Consumer<String> progress;
  private final List<Side> sides = new ArrayList<>();

  private record Side(
      ComparedServer server,
      int tenants,
      TenantCluster cluster,
      Consumer<String> progress,
      List<Map<Metric, Double>> rounds) {
    TenantComparison.Side result() throws InterruptedException {
      Map<Metric, Quantiles> figures = Rounds.spreads(rounds);
      figures.putAll(Rounds.spreads(List.of(cluster.finish())));
      return new TenantComparison.Side(server, tenants, figures);
    }
  }

  /// @param folder for the data of all servers
  TenantRun(
      TenantComparison.Setting setting,
      List<Integer> tenantCounts,
      Path folder,
      Consumer<String> progress) {
    this.setting = setting;
    this.tenantCounts = tenantCounts;
    this.folder = folder;
    this.progress = progress;
  }

  /// @param contenders our server first
  TenantComparison compare(List<Contender> contenders) throws InterruptedException {
    try {
      warmUpGenerator(contenders.getFirst());
      for (Contender contender : contenders) {
        for (int tenants : tenantCountsOf(contender)) {
          prepare(contender, tenants);
        }
      }
      for (int round = 1; round <= setting.rounds(); round++) {
        int number = round;
        Rounds.inTurns(
            round,
            sides.stream().<Measurement<?>>map(side -> () -> measure(side, number)).toList());
      }
      List<TenantComparison.Side> results = new ArrayList<>();
      for (Side side : sides) {
        results.add(side.result());
      }
      return TenantComparison.of(setting, results);
    } finally {
      sides.forEach(side -> side.cluster().close());
    }
  }

  /// Otherwise the first cluster alone would be measured with a cold load generator.
  private void warmUpGenerator(Contender contender) throws InterruptedException {
    int updates = setting.warmUpUpdates() / GENERATOR_WARM_UP_DIVISOR;
    if (updates > 0 && setting.workload() != TenantWorkload.STARTS) {
      progress.accept("warming up the load generator");
      MeasuredCluster cluster = contender.cluster(folder.resolve("generator"), 1);
      KubernetesWorkload.warmUpGenerator(cluster, updates);
      cluster.stop();
    }
  }

  /// etcd, an archiver and planned work are only compared between clusters of as many tenants.
  private List<Integer> tenantCountsOf(Contender contender) {
    Stream<Integer> fewest =
        contender.isQuorate()
                && setting.workload() != TenantWorkload.ARCHIVE
                && !setting.workload().isPlannedWork()
            ? Stream.of(setting.workload().fewestTenants())
            : Stream.empty();
    return Stream.concat(fewest, tenantCounts.stream()).distinct().sorted().toList();
  }

  private void prepare(Contender contender, int tenants) throws InterruptedException {
    TenantWorkload workload = setting.workload();
    MeasuredCluster measured =
        contender.cluster(folder.resolve("side-" + sides.size()), workload.members());
    var settings =
        new ActiveTenants.Settings(
            workload, setting.seconds(), setting.warmUpUpdates(), Collections.max(tenantCounts));
    String name =
        "%s with %d tenant%s: "
            .formatted(contender.side().name(), tenants, tenants == 1 ? "" : "s");
    Consumer<String> say = text -> progress.accept(name + text);
    TenantCluster cluster =
        switch (workload) {
          case STARTS -> new TenantStarts(measured, tenants, setting.warmUpUpdates(), say);
          case RESTART, GROW ->
              new PlannedWork(measured, contender.isQuorate(), tenants, settings, say);
          case IDLE, ACTIVE, REFERENCE, BUSY, ARCHIVE ->
              new ActiveTenants(measured, contender.isQuorate(), tenants, settings, say);
        };
    if (cluster instanceof ActiveTenants active && contender.side().equals(ArchivedTenants.SIDE)) {
      cluster = new ArchivedTenants(active, folder.resolve("archiver-" + sides.size()), say);
    }
    sides.add(new Side(contender.side(), tenants, cluster, say, new ArrayList<>()));
    say.accept("starting");
    long begun = System.nanoTime();
    cluster.start();
    say.accept("set up after %.0f s".formatted((System.nanoTime() - begun) / 1e9));
    cluster.warmUp();
  }

  private Map<Metric, Double> measure(Side side, int round) throws InterruptedException {
    Map<Metric, Double> sample = side.cluster().measureRound();
    side.rounds().add(sample);
    side.progress()
        .accept("round %d of %d: %s".formatted(round, setting.rounds(), summary(sample)));
    return sample;
  }

  private String summary(Map<Metric, Double> sample) {
    if (setting.workload().isPlannedWork()) {
      return "ready after %.1f s, p99 %,.1f ms"
          .formatted(sample.get(Metric.memberReadySeconds), sample.get(Metric.p99Millis));
    }
    return setting.workload() == TenantWorkload.STARTS
        ? "restart in %.1f s".formatted(sample.get(Metric.allWritableSeconds))
        : "%,.0f us of CPU per update, p99 %,.1f ms"
            .formatted(sample.get(Metric.updateCpuMicros), sample.get(Metric.p99Millis));
  }
}
