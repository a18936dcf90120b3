package io.quorate.bench.compare;

import io.quorate.bench.load.Concurrently;
import io.quorate.bench.load.KubernetesLoad;
import io.quorate.bench.load.LoadLoop;
import io.quorate.bench.load.Quantiles;
import io.quorate.bench.load.Tenant;
import io.quorate.bytes.Bytes;
import io.quorate.client.ClusterPlacement;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The workload `starts`: how long keyspaces need until they accept writes, after their creation,
/// after the crash of their leader, and after the crash of all members.
final class TenantStarts implements TenantCluster {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Bytes KEY = Bytes.utf8("k");
  private static final int PUTS = 200;
  private static final int CREATIONS = 20;
  private static final int ACTIVE_GROUPS_MAX = 100;

  /// Each active group gets several updates before its leader is killed.
  private static final int UPDATES_BEFORE_CRASH = 3 * KubernetesWorkload.RATE;

  private final MeasuredCluster measured;
  private final List<Tenant> tenants;
  private final int warmUpUpdates;
  private final Consumer<String> progress;
  private List<Endpoint> endpoints = List.of();

  TenantStarts(
      MeasuredCluster cluster, int tenantCount, int warmUpUpdates, Consumer<String> progress) {
    this.warmUpUpdates = warmUpUpdates;
    this.progress = progress;
    this.measured = cluster;
    this.tenants = Tenant.numbered(tenantCount, Tenant.Access.KEYSPACE);
  }

  @Override
  public void start() {
    endpoints = measured.startAfreshWithTls();
    try (TenantSetup setup = new TenantSetup(measured.cluster(), true)) {
      setup.createKeyspaces(tenants);
    }
    writeToAllKeyspaces();
  }

  /// Each round restarts the servers, so a warm-up would not last.
  @Override
  public void warmUp() {}

  @Override
  public Map<Metric, Double> measureRound() throws InterruptedException {
    Map<Metric, Double> sample = new EnumMap<>(Metric.class);
    measureLeaderCrash(sample);
    measureRestart(sample);
    // The next measurement must not meet the work that follows a start.
    var _ = BackgroundWork.await(measured::processorTime, Duration.ofMillis(200));
    return sample;
  }

  private void measureCreation(Map<Metric, Double> sample) {
    try (EtcdClient client = EtcdClient.of(endpointOf(measured.cluster().leader()), TIMEOUT)) {
      List<Double> puts = new ArrayList<>();
      for (int i = 0; i < 2 * PUTS; i++) {
        long begun = System.nanoTime();
        write(client);
        puts.add(millisSince(begun));
      }
      List<Double> creations = new ArrayList<>();
      for (int i = 0; i < CREATIONS; i++) {
        String name = "new-" + i;
        long begun = System.nanoTime();
        client.createKeyspace(name);
        write(client.inKeyspace(name));
        creations.add(millisSince(begun));
        client.dropKeyspace(name);
      }
      double put = Quantiles.of(puts.subList(PUTS, puts.size())).median();
      double creation = Quantiles.of(creations).median();
      sample.put(Metric.putMillis, put);
      sample.put(Metric.creationMillis, creation);
      sample.put(Metric.creationInPuts, creation / put);
    }
  }

  /// Kills the member that leads the most keyspaces, while some of those get updates through the
  /// other members. Without tenants, that is the leader of the default keyspace.
  private void measureLeaderCrash(Map<Metric, Double> sample) throws InterruptedException {
    LocalCluster cluster = measured.cluster();
    Leader victim = LocalCluster.await("a leader of each keyspace", this::busiestLeader);
    List<Tenant> active = victim.tenants().stream().limit(ACTIVE_GROUPS_MAX).toList();
    List<Endpoint> survivors =
        cluster.others(victim.node()).stream().map(this::endpointOf).toList();
    try (KubernetesLoad load = KubernetesLoad.ofTenants(active);
        WriteProbes probes = new WriteProbes(survivors, active)) {
      survivors.forEach(load::connect);
      var _ = probes.awaitWrites(System.nanoTime());
      var _ = load.update(UPDATES_BEFORE_CRASH, KubernetesWorkload.INTERVAL_NANOS);
      LoadLoop updates =
          load.start(Long.MAX_VALUE, KubernetesWorkload.INTERVAL_NANOS, new LoadLoop.Tally());
      try {
        long killed = System.nanoTime();
        victim.node().kill();
        Quantiles gaps = Quantiles.of(probes.awaitWrites(killed));
        sample.put(Metric.interruptedGroups, (double) active.size());
        sample.put(Metric.medianInterruptionMillis, gaps.median());
        sample.put(Metric.longestInterruptionMillis, gaps.max());
      } finally {
        updates.stop();
      }
    }
    cluster.ensureReady();
    writeToAllKeyspaces();
  }

  private record Leader(ServerProcess node, List<Tenant> tenants) {}

  private Optional<Leader> busiestLeader() {
    ServerProcess first = measured.cluster().leader();
    if (tenants.isEmpty()) {
      return Optional.of(new Leader(first, List.of(Tenant.DEFAULT)));
    }
    try (EtcdClient client = EtcdClient.of(first.endpoint(), TIMEOUT)) {
      ClusterPlacement placement = client.keyspaceAdmin().placement();
      return measured.cluster().nodes().stream()
          .map(node -> new Leader(node, ledBy(node, placement)))
          .max(Comparator.comparingInt(leader -> leader.tenants().size()))
          .filter(_ -> placement.keyspaces().stream().allMatch(each -> each.leader() != 0));
    }
  }

  private List<Tenant> ledBy(ServerProcess node, ClusterPlacement placement) {
    return placement.members().stream()
        .filter(member -> member.name().equals(node.name()))
        .flatMap(
            member -> placement.keyspaces().stream().filter(each -> each.leader() == member.id()))
        .map(keyspace -> new Tenant(keyspace.name(), Tenant.Access.KEYSPACE))
        .filter(tenants::contains)
        .toList();
  }

  private void measureRestart(Map<Metric, Double> sample) {
    measured.stop();
    long begun = System.nanoTime();
    measured.cluster().start();
    writeToAllKeyspaces();
    sample.put(Metric.allWritableSeconds, millisSince(begun) / 1e3);
  }

  /// Writes to the default keyspace at each member, and to each other keyspace at one of them.
  private void writeToAllKeyspaces() {
    List<EtcdClient> members = endpoints.stream().map(at -> EtcdClient.of(at, TIMEOUT)).toList();
    try {
      Stream<EtcdClient> ofTenants =
          IntStream.range(0, tenants.size())
              .mapToObj(i -> members.get(i % members.size()).inKeyspace(tenants.get(i).name()));
      Concurrently.forEach(
          Stream.concat(members.stream(), ofTenants).toList(), TenantStarts::write);
    } finally {
      members.forEach(EtcdClient::close);
    }
  }

  private static void write(EtcdClient client) {
    LocalCluster.await(
        "a put at " + client.endpoint(),
        () -> Optional.of(client.put(KEY, KEY)).filter(Outcome.Done.class::isInstance));
  }

  private Endpoint endpointOf(ServerProcess node) {
    return endpoints.get(measured.cluster().nodes().indexOf(node));
  }

  private static double millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e6;
  }

  /// A put to a cold server is slow, which would flatter a creation. The warm-up comes after the
  /// rounds, because its data would slow down their restarts.
  @Override
  public Map<Metric, Double> finish() throws InterruptedException {
    progress.accept("warming up, and creating keyspaces");
    try (KubernetesLoad load = new KubernetesLoad(endpoints)) {
      load.warmUp(warmUpUpdates);
    }
    measured.awaitIdleDisks();
    Map<Metric, Double> sample = new EnumMap<>(Metric.class);
    measureCreation(sample);
    return sample;
  }

  @Override
  public void close() {
    measured.stop();
  }
}
