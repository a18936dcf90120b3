package io.quorate.bench.compare;

import io.quorate.bench.load.KubernetesLoad;
import io.quorate.bench.load.LatencySample;
import io.quorate.bench.load.LoadLoop;
import io.quorate.bench.load.Tenant;
import io.quorate.client.Endpoint;
import io.quorate.client.Lease;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The workloads `active`, `reference` and `busy`: the updates of [KubernetesWorkload], spread over
/// tenants. The updates, reads, events and leases of a cluster do not depend on its tenants.
final class ActiveTenants implements TenantCluster {
  /// @param leases how many the tenants of `reference` hold together
  record Settings(TenantWorkload workload, int seconds, int warmUpUpdates, int leases) {}

  private static final int REPLICAS = 3;
  private static final List<String> ZONES = List.of("a", "b", "c");
  private static final Tenant BUSY = new Tenant("busy", Tenant.Access.KEYSPACE);

  /// Logins are not measured, so they have the lowest cost.
  private static final String CHEAP_LOGINS = "--bcrypt-cost=4";

  /// The unmeasured load before each round. It wakes the groups that have become idle.
  private static final int LEAD_IN_SECONDS = 3;

  /// The client renews a lease after a third of this time. Leases are granted throughout the
  /// lead-in, so their renewals are spread evenly.
  private static final Duration LEASE_TTL = Duration.ofSeconds(3 * LEAD_IN_SECONDS);

  private final MeasuredCluster cluster;
  private final boolean isQuorate;
  private final List<Tenant> tenants;
  private final Settings settings;
  private final KubernetesLoad load;
  private final Optional<KubernetesLoad> flood;
  private final Map<Metric, Double> cold = new EnumMap<>(Metric.class);
  private final List<Window> rounds = new ArrayList<>();
  private final Consumer<String> progress;
  private List<Endpoint> endpoints = List.of();
  private long lostLeases;

  /// A measured period.
  ///
  /// @param updates of all tenants, including the busy one
  /// @param latencies without those of the busy tenant
  private record Window(
      Duration processorTime, long updates, LatencySample latencies, Map<Metric, Double> sample) {}

  ActiveTenants(
      MeasuredCluster cluster,
      boolean isQuorate,
      int tenantCount,
      Settings settings,
      Consumer<String> progress) {
    this.progress = progress;
    this.cluster = cluster;
    this.isQuorate = isQuorate;
    this.settings = settings;
    this.tenants =
        Tenant.numbered(tenantCount, isReference() ? Tenant.Access.LOGIN : Tenant.Access.KEYSPACE);
    this.load = KubernetesLoad.ofTenants(tenants);
    this.flood =
        settings.workload() == TenantWorkload.BUSY
            ? Optional.of(KubernetesLoad.ofTenants(List.of(BUSY)))
            : Optional.empty();
  }

  private boolean isReference() {
    return settings.workload().isReference();
  }

  @Override
  public void start() {
    endpoints = cluster.startAfreshWithTls(this::flagsOf);
    try (TenantSetup setup = new TenantSetup(cluster.cluster(), isQuorate)) {
      if (isReference()) {
        setup.limitReplicas(REPLICAS);
      }
      setup.createKeyspaces(tenants);
      if (flood.isPresent()) {
        setup.createKeyspaces(List.of(BUSY));
      }
      if (isReference()) {
        setup.requireLogins(tenants);
      }
    }
    loads().forEach(each -> endpoints.forEach(each::connect));
  }

  /// The options with which a command logs in as root over mTLS.
  List<String> rootOptions() throws IOException {
    KeyPairFiles files = cluster.certificate();
    return List.of(
        "--endpoints=" + String.join(",", endpoints.stream().map(Endpoint::toString).toList()),
        "--cacert=" + files.certificate(),
        "--cert=" + files.certificate(),
        "--key=" + files.key(),
        "--user=" + TenantSetup.ROOT.user() + ":" + TenantSetup.ROOT.password());
  }

  private List<String> flagsOf(int member) {
    if (!isReference()) {
      return List.of();
    }
    return isQuorate
        ? List.of(CHEAP_LOGINS, "--zone=" + ZONES.get(member % ZONES.size()))
        : List.of(CHEAP_LOGINS);
  }

  /// Measures the cold servers first.
  @Override
  public void warmUp() throws InterruptedException {
    progress.accept("measuring the cold servers");
    Window first = measureWindow();
    cold.put(Metric.firstCpuMicros, cpuMicros(List.of(first)));
    cold.put(Metric.firstP50Millis, first.latencies().millis(0.5));
    cold.put(Metric.firstP99Millis, first.latencies().millis(0.99));
    progress.accept("warming up");
    load.warmUp(settings.warmUpUpdates());
    cold.put(Metric.firstFailedRequests, (double) reportFailures());
  }

  @Override
  public Map<Metric, Double> measureRound() throws InterruptedException {
    flood.ifPresent(KubernetesLoad::compact);
    int leadInSeconds = Math.min(LEAD_IN_SECONDS, settings.seconds());
    LoadLoop leadIn = startUpdates(leadInSeconds, new LoadLoop.Tally());
    List<Lease> leases =
        isReference()
            ? load.holdLeases(settings.leases(), LEASE_TTL, Duration.ofSeconds(leadInSeconds))
            : List.of();
    leadIn.await();
    Window window = measureWindow();
    lostLeases += leases.stream().filter(lease -> !lease.isAlive()).count();
    leases.stream().map(Lease::closeAsync).toList().forEach(CompletableFuture::join);
    rounds.add(window);
    return window.sample();
  }

  private LoadLoop startUpdates(int seconds, LoadLoop.Tally tally) {
    return load.start(
        (long) KubernetesWorkload.RATE * seconds, KubernetesWorkload.INTERVAL_NANOS, tally);
  }

  private Window measureWindow() throws InterruptedException {
    LoadLoop.Tally quiet = new LoadLoop.Tally();
    LoadLoop.Tally busy = new LoadLoop.Tally();
    // The servers spend time on their metrics, so those are read outside of the measured period.
    Map<Metric, Double> countsBefore = counts();
    List<ServerProcess> nodes = cluster.cluster().nodes();
    ThreadTime nodesBefore = ThreadTime.of(ThreadTime.Kind.NODE, nodes);
    ThreadTime compilersBefore = ThreadTime.of(ThreadTime.Kind.COMPILER, nodes);
    Duration before = cluster.processorTime();
    long begun = System.nanoTime();

    Optional<LoadLoop> flooding = flood.map(each -> each.start(Long.MAX_VALUE, 0, busy));
    startUpdates(settings.seconds(), quiet).await();
    if (flooding.isPresent()) {
      flooding.get().stop().await();
    }

    double seconds = (System.nanoTime() - begun) / 1e9;
    Duration used = cluster.processorTime().minus(before);
    long updates = quiet.done() + quiet.failed() + busy.done() + busy.failed();
    LatencySample latencies = quiet.latencies();
    Map<Metric, Double> sample = cluster.memory();
    ThreadTime.of(ThreadTime.Kind.NODE, nodes)
        .putCostSince(nodesBefore, updates, Metric.nodeThreadsCpuMicrosPerRequest, sample);
    ThreadTime.of(ThreadTime.Kind.COMPILER, nodes)
        .putCostSince(compilersBefore, updates, Metric.compilersCpuMicros, sample);
    sample.put(Metric.updateCpuMicros, used.toNanos() / 1e3 / updates);
    sample.put(Metric.p50Millis, latencies.millis(0.5));
    sample.put(Metric.p99Millis, latencies.millis(0.99));
    if (flood.isPresent()) {
      sample.put(Metric.busyUpdatesPerSecond, busy.done() / seconds);
    }
    counts()
        .forEach((metric, count) -> {
          Double earlier = countsBefore.get(metric);
          if (earlier != null) {
            sample.put(metric, (count - earlier) / (metric == Metric.snapshots ? 1 : updates));
          }
        });
    return new Window(used, updates, latencies, sample);
  }

  /// Counts since the start of the cluster, by the metric that is derived from each.
  private Map<Metric, Double> counts() {
    Map<Metric, Double> counts =
        cluster.counters(
            Map.of(
                Metric.snapshots, "etcd_debugging_snap_save_total_duration_seconds_count",
                Metric.forwardedPerUpdate, "quorate_forwarded_calls_total",
                Metric.syncsPerRequest, MeasuredCluster.SYNCS));
    long events = loads().stream().mapToLong(KubernetesLoad::events).sum();
    counts.put(Metric.eventsPerUpdate, (double) events);
    return counts;
  }

  private static double cpuMicros(List<Window> windows) {
    return windows.stream().mapToLong(each -> each.processorTime().toNanos()).sum()
        / 1e3
        / windows.stream().mapToLong(Window::updates).sum();
  }

  /// A median misses what happens in few rounds, such as snapshots. These figures include it.
  @Override
  public Map<Metric, Double> finish() {
    Map<Metric, Double> totals = new EnumMap<>(cold);
    LatencySample latencies = LatencySample.merge(rounds.stream().map(Window::latencies).toList());
    totals.put(Metric.overallCpuMicros, cpuMicros(rounds));
    totals.put(Metric.overallP50Millis, latencies.millis(0.5));
    totals.put(Metric.overallP99Millis, latencies.millis(0.99));
    long endedWatches = loads().stream().mapToLong(KubernetesLoad::endedWatches).sum();
    if (endedWatches + lostLeases > 0) {
      progress.accept("ended watches: %,d; lost leases: %,d".formatted(endedWatches, lostLeases));
    }
    totals.put(Metric.failedRequests, (double) (reportFailures() + endedWatches + lostLeases));
    return totals;
  }

  /// @return how many requests have failed since the last call
  private long reportFailures() {
    long failed = 0;
    for (KubernetesLoad each : loads()) {
      failed += each.reportFailures("tenants", progress);
    }
    return failed;
  }

  private List<KubernetesLoad> loads() {
    return Stream.concat(Stream.of(load), flood.stream()).toList();
  }

  @Override
  public void close() {
    loads().forEach(KubernetesLoad::close);
    cluster.stop();
  }
}
