package io.quorate.bench.compare;

import io.quorate.bench.load.KubernetesLoad;
import io.quorate.bench.load.LoadProcess;
import io.quorate.bench.load.LoadReport;
import io.quorate.bytes.Bytes;
import io.quorate.cli.MetricsPage;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Found;
import io.quorate.client.ReadLevel;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One of the clusters of a comparison, with measurements from outside of its processes.
final class MeasuredCluster {
  /// The default of 2 GiB is too small for long comparisons.
  private static final String QUOTA = "--quota-backend-bytes=" + (8L << 30);

  static final String SYNCS = "etcd_disk_wal_fsync_duration_seconds_count";

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);

  /// Nodes that write less than this in an interval are idle.
  private static final long IDLE_BYTES = 1 << 16;

  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);

  /// A round ends when the nodes have been idle for so long.
  private static final Duration BACKGROUND_INTERVAL = Duration.ofMillis(200);

  private final ComparedServer side;
  private final Path folder;
  private final int size;
  private final List<String> command;
  private final List<String> flags;
  private final Set<String> warmedUp = new HashSet<>();
  private LocalCluster cluster;
  private int incarnations;

  /// @param folder an empty directory for this cluster. Clusters with the same parent directory
  ///   share a certificate
  /// @param command the command that starts a server
  MeasuredCluster(
      ComparedServer side, Path folder, int size, List<String> command, List<String> flags) {
    this.side = side;
    this.folder = folder;
    this.size = size;
    this.command = List.copyOf(command);
    this.flags = Stream.concat(flags.stream(), Stream.of(QUOTA)).toList();
    this.cluster = next();
  }

  ComparedServer side() {
    return side;
  }

  private LocalCluster next() {
    incarnations++;
    Path data = folder.resolve("cluster-" + incarnations);
    try {
      Files.createDirectories(data);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new LocalCluster(data, size, command, flags);
  }

  /// Replaces the cluster by a new one with empty directories.
  ///
  /// @return the time from the start of the processes until each of them knows its leader
  Duration startAfresh() {
    replace();
    long start = System.nanoTime();
    cluster.start();
    return Duration.ofNanos(System.nanoTime() - start);
  }

  private void replace() {
    cluster.close();
    cluster = next();
    warmedUp.clear();
  }

  /// Kills all nodes, so that they do not disturb the other cluster until the next start.
  void stop() {
    cluster.close();
  }

  /// As [#startAfresh]; see [KubernetesLoad#secure].
  List<Endpoint> startAfreshWithTls() {
    return startAfreshWithTls(_ -> List.of());
  }

  /// @param ownFlags of each node, by its index
  List<Endpoint> startAfreshWithTls(IntFunction<List<String>> ownFlags) {
    replace();
    try {
      List<Endpoint> endpoints = KubernetesLoad.secure(cluster, tlsFolder(), ownFlags);
      cluster.start();
      return endpoints;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Prepares a node that joins a cluster of [#startAfreshWithTls].
  ServerProcess newMemberWithTls() {
    ServerProcess plain = cluster.newMember();
    try {
      return cluster.replacementFor(
          plain, KubernetesLoad.tlsFlags(cluster, plain, certificate()).toArray(String[]::new));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path tlsFolder() {
    return folder.resolveSibling("tls");
  }

  /// That of [#startAfreshWithTls].
  KeyPairFiles certificate() throws IOException {
    return KubernetesLoad.certificateIn(tlsFolder());
  }

  /// Stops all nodes, as a service manager does, and starts them again.
  ///
  /// @return the time from the start of the processes until each of them has answered a
  ///   linearizable read
  Duration restart() {
    cluster.nodes().forEach(node -> node.signal("TERM"));
    cluster.nodes().forEach(ServerProcess::exitCode);
    long start = System.nanoTime();
    cluster.start();
    for (ServerProcess node : cluster.nodes()) {
      LocalCluster.await("a read by " + node.name(), () -> read(node));
    }
    return Duration.ofNanos(System.nanoTime() - start);
  }

  private static Optional<Found> read(ServerProcess node) {
    try (EtcdClient client = EtcdClient.of(node.endpoint(), READ_TIMEOUT)) {
      return Optional.of(client.get(Bytes.utf8("k"), ReadLevel.LINEARIZABLE));
    } catch (EtcdException _) {
      return Optional.empty();
    }
  }

  LocalCluster cluster() {
    return cluster;
  }

  /// Starts a load generator and warms up both.
  ///
  /// @param warmUp requests of each kind that the cluster gets before the first round
  /// @param clientWarmUp requests that warm up the load generator, which is a new process each time
  LoadProcess load(
      Workload workload, long requests, long warmUp, long clientWarmUp, int valueSize) {
    long before = warmedUp.add(workload.operation()) ? warmUp : Math.min(warmUp, clientWarmUp);
    // A follower forwards each request, so one client's latency would depend on the election.
    String endpoints =
        workload.single() ? cluster.leader().endpoint().toString() : cluster.endpoints();
    return LoadProcess.warm(
        workload.arguments(endpoints, requests, before, valueSize),
        folder.resolve("load-%s.log".formatted(workload.name())));
  }

  /// Measures one round of load, with the [BackgroundWork] that it causes.
  Map<Metric, Double> measure(LoadProcess load) throws InterruptedException {
    ServerProcess leader = cluster.leader();
    Double syncsBefore = syncs();
    List<ProcessNumbers> ioBefore = io();
    ThreadTime threadsBefore = ThreadTime.of(ThreadTime.Kind.NODE, cluster.nodes());
    ThreadTime leaderThreadBefore = ThreadTime.of(ThreadTime.Kind.NODE, List.of(leader));
    List<Duration> before = processorTimes();
    LoadReport report = load.measure();
    awaitBackgroundWork();
    List<Duration> after = processorTimes();
    ThreadTime threads = ThreadTime.of(ThreadTime.Kind.NODE, cluster.nodes());
    ThreadTime leaderThread = ThreadTime.of(ThreadTime.Kind.NODE, List.of(leader));
    OptionalLong written = writtenSince(ioBefore);
    Double syncsAfter = syncs();

    long requests = Math.max(1, report.succeeded() + report.failed());
    double all = 0;
    double ofLeader = 0;
    for (int i = 0; i < before.size(); i++) {
      double used = after.get(i).minus(before.get(i)).toNanos() / 1e3 / requests;
      all += used;
      ofLeader += cluster.nodes().get(i) == leader ? used : 0;
    }
    Map<Metric, Double> sample = new EnumMap<>(Metric.class);
    sample.put(Metric.requestsPerSecond, report.requestsPerSecond());
    sample.put(Metric.p50Millis, report.latencyMicros().p50() / 1e3);
    sample.put(Metric.p99Millis, report.latencyMicros().p99() / 1e3);
    sample.put(Metric.nodesCpuMicrosPerRequest, all);
    sample.put(Metric.leaderCpuMicrosPerRequest, ofLeader);
    threads.putCostSince(threadsBefore, requests, Metric.nodeThreadsCpuMicrosPerRequest, sample);
    leaderThread.putCostSince(
        leaderThreadBefore, requests, Metric.leaderThreadCpuMicrosPerRequest, sample);
    sample.put(Metric.clientCpuMicrosPerRequest, report.clientCpuMicrosPerRequest());
    sample.put(Metric.failedRequests, (double) report.failed());
    sample.putAll(memory());
    written.ifPresent(
        bytes -> sample.put(Metric.writtenBytesPerRequest, (double) bytes / requests));
    if (syncsBefore != null && syncsAfter != null) {
      sample.put(Metric.syncsPerRequest, (syncsAfter - syncsBefore) / requests);
    }
    return sample;
  }

  private void awaitBackgroundWork() throws InterruptedException {
    var _ = BackgroundWork.await(this::processorTime, BACKGROUND_INTERVAL);
  }

  /// Of all nodes since their start.
  Duration processorTime() {
    return processorTimes().stream().reduce(Duration.ZERO, Duration::plus);
  }

  /// The sum of the most memory that each node has had; empty on systems that do not tell.
  OptionalDouble peakMegabytes() {
    OptionalLong peak = sum(pages("status").stream().map(page -> page.bytes("VmHWM")).toList());
    return peak.stream().mapToDouble(bytes -> bytes / 1e6).findFirst();
  }

  private List<Duration> processorTimes() {
    return cluster.nodes().stream().map(ServerProcess::processorTime).toList();
  }

  /// The resident memory of all nodes. The system can drop pages of mapped files at any time: etcd
  /// maps its database, and a JVM its classes.
  Map<Metric, Double> memory() {
    Map<Metric, Double> sample = new EnumMap<>(Metric.class);
    List<ProcessNumbers> status = pages("status");
    OptionalLong resident = sum(status.stream().map(page -> page.bytes("VmRSS")).toList());
    OptionalLong mapped = sum(status.stream().map(page -> page.bytes("RssFile")).toList());
    resident.ifPresent(bytes -> sample.put(Metric.residentMegabytes, bytes / 1e6));
    if (resident.isPresent() && mapped.isPresent()) {
      sample.put(Metric.mappedMegabytes, mapped.getAsLong() / 1e6);
      sample.put(Metric.ownMegabytes, (resident.getAsLong() - mapped.getAsLong()) / 1e6);
    }
    return sample;
  }

  /// The `io` pages of all nodes, for [#writtenSince]; none on systems without them.
  List<ProcessNumbers> io() {
    return pages("io");
  }

  /// At most what all nodes have written to disk since then. They must not have been restarted.
  OptionalLong writtenSince(List<ProcessNumbers> earlier) {
    List<ProcessNumbers> now = io();
    List<OptionalLong> each = new ArrayList<>();
    for (int i = 0; i < now.size(); i++) {
      each.add(now.get(i).writtenSince(earlier.get(i)));
    }
    return sum(each);
  }

  /// Waits for the end of work that follows the last request, such as a snapshot.
  void awaitIdleDisks() throws InterruptedException {
    long deadline = System.nanoTime() + IDLE_TIMEOUT.toNanos();
    List<ProcessNumbers> before;
    do {
      before = io();
      Thread.sleep(IDLE_INTERVAL);
    } while (writtenSince(before).orElse(0) > IDLE_BYTES && System.nanoTime() - deadline < 0);
  }

  private List<ProcessNumbers> pages(String name) {
    return cluster.nodes().stream()
        .flatMap(node -> ProcessNumbers.of(node.pid(), name).stream())
        .toList();
  }

  /// Empty if a number is missing.
  private static OptionalLong sum(List<OptionalLong> each) {
    return !each.isEmpty() && each.stream().allMatch(OptionalLong::isPresent)
        ? OptionalLong.of(each.stream().mapToLong(OptionalLong::getAsLong).sum())
        : OptionalLong.empty();
  }

  private @Nullable Double syncs() {
    return counters(Map.of(Metric.syncsPerRequest, SYNCS)).get(Metric.syncsPerRequest);
  }

  /// Sums up counters of the nodes' metrics. Leaves out those that a node does not report.
  ///
  /// @param names of the counters, by the keys of the result
  Map<Metric, Double> counters(Map<Metric, String> names) {
    List<MetricsPage> pages = cluster.nodes().stream().map(MeasuredCluster::metrics).toList();
    Map<Metric, Double> sums = new EnumMap<>(Metric.class);
    names.forEach((key, name) -> {
      List<OptionalDouble> counts = pages.stream().map(page -> page.find(name)).toList();
      if (counts.stream().allMatch(OptionalDouble::isPresent)) {
        sums.put(key, counts.stream().mapToDouble(OptionalDouble::getAsDouble).sum());
      }
    });
    return sums;
  }

  private static MetricsPage metrics(ServerProcess node) {
    try {
      return MetricsPage.of(node.endpoint());
    } catch (IOException _) {
      return new MetricsPage("");
    }
  }
}
