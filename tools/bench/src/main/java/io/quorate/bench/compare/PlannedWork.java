package io.quorate.bench.compare;

import io.quorate.bench.load.KubernetesLoad;
import io.quorate.bench.load.LatencySample;
import io.quorate.bench.load.LoadLoop;
import io.quorate.bench.load.Tenant;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.testkit.CheckFailedException;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.URLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// The workloads `restart` and `grow`: the load of `active` goes on while all members restart in
/// turn, or while a member is added. Each client knows all three founders.
final class PlannedWork implements TenantCluster {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(200);

  /// The load before the first step, and at least after each.
  private static final Duration REST = Duration.ofSeconds(3);

  private final MeasuredCluster measured;
  private final boolean isQuorate;
  private final List<Tenant> tenants;
  private final ActiveTenants.Settings settings;
  private final Consumer<String> progress;
  private final KubernetesLoad load;

  PlannedWork(
      MeasuredCluster measured,
      boolean isQuorate,
      int tenantCount,
      ActiveTenants.Settings settings,
      Consumer<String> progress) {
    this.measured = measured;
    this.isQuorate = isQuorate;
    this.tenants = Tenant.numbered(tenantCount, Tenant.Access.KEYSPACE);
    this.settings = settings;
    this.progress = progress;
    this.load = KubernetesLoad.ofTenants(tenants);
  }

  @Override
  public void start() {
    List<Endpoint> endpoints = new ArrayList<>(measured.startAfreshWithTls());
    try (TenantSetup setup = new TenantSetup(measured.cluster(), isQuorate)) {
      setup.createKeyspaces(tenants);
    }
    for (int i = 0; i < endpoints.size(); i++) {
      load.connectToAny(List.copyOf(endpoints));
      Collections.rotate(endpoints, 1);
    }
  }

  @Override
  public void warmUp() throws InterruptedException {
    progress.accept("warming up");
    load.warmUp(settings.warmUpUpdates());
    var _ = load.reportFailures("the warm-up", progress);
  }

  @Override
  public Map<Metric, Double> measureRound() throws InterruptedException {
    var _ =
        load.update(
            (int) REST.toSeconds() * KubernetesWorkload.RATE, KubernetesWorkload.INTERVAL_NANOS);
    return settings.workload() == TenantWorkload.GROW
        ? grow()
        : measure(measured.cluster().nodes(), ServerProcess::stop);
  }

  /// The new member is removed again after the measurement.
  private Map<Metric, Double> grow() throws InterruptedException {
    LocalCluster cluster = measured.cluster();
    try (EtcdClient client = EtcdClient.of(cluster.leader().endpoint(), TIMEOUT)) {
      ServerProcess added = measured.newMemberWithTls();
      List<String> urls = List.of(KubernetesLoad.securePeerUrl(added));
      Map<Metric, Double> sample =
          measure(List.of(added), _ -> TenantSetup.send(() -> client.addMember(urls)));
      TenantSetup.send(() ->
          client.members().stream()
              .filter(member -> member.peerUrls().equals(urls))
              .forEach(member -> client.removeMember(member.id())));
      cluster.remove(added);
      return sample;
    }
  }

  /// Starts the nodes one after the other under load, each after its preparation.
  private Map<Metric, Double> measure(List<ServerProcess> nodes, Consumer<ServerProcess> prepare)
      throws InterruptedException {
    LoadLoop.Tally tally = new LoadLoop.Tally();
    LoadLoop updates = load.start(Long.MAX_VALUE, KubernetesWorkload.INTERVAL_NANOS, tally);
    long longest = 0;
    try {
      for (ServerProcess node : nodes) {
        long begun = System.nanoTime();
        prepare.accept(node);
        node.start();
        LocalCluster.await(
            node.name() + " to be ready", () -> Optional.of(node).filter(this::isReady));
        long nanos = System.nanoTime() - begun;
        longest = Math.max(longest, nanos);
        Thread.sleep(
            Collections.max(
                List.of(REST, Duration.ofSeconds(settings.seconds()).minusNanos(nanos))));
      }
    } finally {
      updates.stop().await();
    }
    LatencySample latencies = tally.latencies();
    return Map.of(
        Metric.p50Millis,
        latencies.millis(0.5),
        Metric.p99Millis,
        latencies.millis(0.99),
        Metric.longestMillis,
        latencies.millis(1),
        Metric.memberReadySeconds,
        longest / 1e9);
  }

  /// etcd 3.4 has no `/readyz`.
  private boolean isReady(ServerProcess node) {
    LockSupport.parkNanos(PROBE_INTERVAL.toNanos());
    if (!node.isAlive()) {
      throw new CheckFailedException(
          node.name() + " has ended; its log ends with", node.lastLogLines());
    }
    try {
      URLConnection probe =
          URI.create("http://" + node.endpoint() + (isQuorate ? "/readyz" : "/health"))
              .toURL()
              .openConnection();
      probe.setReadTimeout((int) TIMEOUT.toMillis());
      probe.getInputStream().close();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public Map<Metric, Double> finish() {
    if (load.endedWatches() > 0) {
      progress.accept("ended watches: %,d".formatted(load.endedWatches()));
    }
    return Map.of(
        Metric.failedRequests,
        (double) (load.reportFailures("tenants", progress) + load.endedWatches()));
  }

  @Override
  public void close() {
    load.close();
    measured.stop();
  }
}
