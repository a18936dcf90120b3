package io.quorate.bench.compare;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The measurements of a round. The names of the constants are used in JSON.
enum Metric {
  requestsPerSecond("throughput, requests/s", "%,.0f"),
  p50Millis("latency p50, ms", "%,.2f"),
  p99Millis("latency p99, ms", "%,.2f"),
  nodesCpuMicrosPerRequest("CPU of all nodes, us/request", "%,.1f"),
  nodeThreadsCpuMicrosPerRequest("  of the threads that own the replicas", "%,.1f"),
  leaderCpuMicrosPerRequest("CPU of the leader, us/request", "%,.1f"),
  leaderThreadCpuMicrosPerRequest("  of the thread that owns its replicas", "%,.1f"),
  clientCpuMicrosPerRequest("CPU of the load generator, us/request", "%,.1f"),
  residentMegabytes("memory of all nodes, MB", "%,.0f"),
  ownMegabytes("  without pages of mapped files, MB", "%,.0f"),
  mappedMegabytes("  pages of mapped files, MB", "%,.0f"),
  syncsPerRequest("log syncs of all nodes, per request", "%,.3f"),
  writtenBytesPerRequest("bytes written by all nodes, per request", "%,.0f"),
  failedRequests("failed requests", "%,.0f"),
  writtenPerByte("bytes written by all nodes, per byte put", "%,.2f"),
  restartSeconds("ready after a restart, s", "%,.2f"),
  cachedRangesPerSecond("ranges of " + Workload.SCANNED_KEYS + " keys, 1 client, /s", "%,.0f"),
  historicalRangesPerSecond("  of values that are not cached, /s", "%,.0f"),
  restartedRangesPerSecond("  the first after the restart, /s", "%,.0f"),
  putP999Millis("puts at a constant rate: p99.9, ms", "%,.1f"),
  compactingPutP999Millis("  during the compaction: p99.9, ms", "%,.1f"),
  compactionSeconds("compaction, s", "%,.2f"),
  coldCpuMicros("first 30 s: CPU of all nodes, us/update", "%,.0f"),
  coldP99Millis("  latency p99, ms", "%,.1f"),
  coldPeakMegabytes("  peak memory of all nodes, MB", "%,.0f"),
  warmCpuMicros("after a warm-up: CPU of all nodes, us/update", "%,.0f"),
  warmNodeThreadsCpuMicros("  of the threads that own the replicas", "%,.0f"),
  warmP99Millis("  latency p99, ms", "%,.1f"),
  memberRestartSeconds("a follower restarts under load: ready after, s", "%,.2f"),
  memberRestartCpuMicros("  until 30 s later: CPU of all nodes, us/update", "%,.0f"),
  memberRestartP99Millis("  latency p99, ms", "%,.1f"),
  mostUpdatesPerSecond("as fast as possible, updates/s", "%,.0f"),
  promptUpdatesPerSecond(
      "p99 below " + NodeLeaseWorkload.P99_MILLIS_MAX + " ms with a compaction, updates/s",
      "%,.0f"),
  promptP99Millis("  p99 at 1,000 updates/s, ms", "%,.1f"),
  updateCpuMicros("CPU of all nodes, us/update", "%,.0f"),
  compilersCpuMicros("  of the JIT compilers", "%,.0f"),
  busyUpdatesPerSecond("the busy tenant, updates/s", "%,.0f"),
  snapshots("snapshots of all nodes, per round", "%,.0f"),
  forwardedPerUpdate("forwarded calls, per update", "%,.2f"),
  eventsPerUpdate("watch events, per update", "%,.2f"),
  overallCpuMicros("all rounds together: CPU, us/update", "%,.0f"),
  overallP50Millis("  latency p50, ms", "%,.2f"),
  overallP99Millis("  latency p99, ms", "%,.2f"),
  firstCpuMicros("before the warm-up: CPU, us/update", "%,.0f"),
  firstP50Millis("  latency p50, ms", "%,.2f"),
  firstP99Millis("  latency p99, ms", "%,.2f"),
  firstFailedRequests("  failed requests, including the warm-up", "%,.0f"),
  archiverCpuPercent("the archiver: CPU, % of one processor", "%,.1f"),
  archiverPeakMegabytes("  peak memory, MB", "%,.0f"),
  extractedMegabytes("extracting all keyspaces: the backup, MB", "%,.0f"),
  extractSeconds("  time, s", "%,.1f"),
  extractPeakMegabytes("  peak memory, MB", "%,.0f"),
  longestMillis("longest latency, ms", "%,.0f"),
  memberReadySeconds("the slowest member is ready after, s", "%,.1f"),
  putMillis("a put, ms", "%,.2f"),
  creationMillis("creating a keyspace and its first put, ms", "%,.1f"),
  creationInPuts("  divided by a put", "%,.1f"),
  interruptedGroups("a node crashes: active keyspaces that it led", "%,.0f"),
  medianInterruptionMillis("  median time without writes, ms", "%,.0f"),
  longestInterruptionMillis("  longest, ms", "%,.0f"),
  allWritableSeconds("all nodes restart: each keyspace written after, s", "%,.2f");

  /// The metrics of a round of load.
  static final Set<Metric> OF_LOAD =
      Collections.unmodifiableSet(EnumSet.range(requestsPerSecond, failedRequests));

  /// The metrics of [StoreWorkload].
  static final Set<Metric> OF_STORE = withMemory(writtenPerByte, compactionSeconds);

  /// The metrics of [KubernetesWorkload].
  static final Set<Metric> OF_KUBERNETES = withMemory(coldCpuMicros, memberRestartP99Millis);

  /// The metrics of [NodeLeaseWorkload].
  static final Set<Metric> OF_NODE_LEASES = withMemory(mostUpdatesPerSecond, promptP99Millis);

  /// The metrics of [ActiveTenants].
  static final List<Metric> OF_ACTIVE_TENANTS =
      List.of(
          updateCpuMicros,
          nodeThreadsCpuMicrosPerRequest,
          compilersCpuMicros,
          p50Millis,
          p99Millis,
          busyUpdatesPerSecond,
          residentMegabytes,
          ownMegabytes,
          syncsPerRequest,
          snapshots,
          forwardedPerUpdate,
          eventsPerUpdate,
          overallCpuMicros,
          overallP50Millis,
          overallP99Millis,
          firstCpuMicros,
          firstP50Millis,
          firstP99Millis,
          firstFailedRequests,
          failedRequests);

  /// The metrics of [ArchivedTenants].
  static final List<Metric> OF_ARCHIVED_TENANTS =
      Stream.concat(
              OF_ACTIVE_TENANTS.stream(),
              EnumSet.range(archiverCpuPercent, extractPeakMegabytes).stream())
          .toList();

  /// The metrics of [PlannedWork].
  static final List<Metric> OF_PLANNED_WORK =
      List.of(p50Millis, p99Millis, longestMillis, memberReadySeconds, failedRequests);

  /// The metrics of [TenantStarts].
  static final List<Metric> OF_TENANT_STARTS =
      List.copyOf(EnumSet.range(putMillis, allWritableSeconds));

  private final String label;
  private final String format;

  Metric(String label, String format) {
    this.label = label;
    this.format = format;
  }

  private static Set<Metric> withMemory(Metric first, Metric last) {
    Set<Metric> metrics = EnumSet.range(first, last);
    metrics.addAll(EnumSet.of(residentMegabytes, ownMegabytes, mappedMegabytes, failedRequests));
    return Collections.unmodifiableSet(metrics);
  }

  String label() {
    return label;
  }

  String format(double value) {
    return format.formatted(value);
  }

  static String ratio(double value) {
    return "%.2f".formatted(value);
  }
}
