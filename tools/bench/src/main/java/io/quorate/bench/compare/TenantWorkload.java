package io.quorate.bench.compare;

import java.util.List;
import java.util.Locale;

/// The workloads of `quorate bench tenants`.
enum TenantWorkload {
  /// See [IdleTenants].
  IDLE(100, "three idle nodes", List.of()),

  /// See [ActiveTenants], also for the next two.
  ACTIVE(300, "three nodes, mTLS, 200 updates/s of 6 KB", Metric.OF_ACTIVE_TENANTS),
  REFERENCE(
      300,
      "five nodes in three zones, mTLS, logins, leases, 200 updates/s of 6 KB",
      Metric.OF_ACTIVE_TENANTS),
  BUSY(
      999,
      "three nodes, mTLS, 200 updates/s of 6 KB beside one more tenant at full speed",
      Metric.OF_ACTIVE_TENANTS),

  /// See [ArchivedTenants].
  ARCHIVE(300, "the workload reference, with and without an archiver", Metric.OF_ARCHIVED_TENANTS),

  /// See [PlannedWork], also for the next one.
  RESTART(300, "the workload active, while all nodes restart in turn", Metric.OF_PLANNED_WORK),
  GROW(300, "the workload active, while a fourth node is added", Metric.OF_PLANNED_WORK),

  /// See [TenantStarts].
  STARTS(990, "three nodes, mTLS", Metric.OF_TENANT_STARTS);

  private final int defaultTenants;
  private final String description;

  @SuppressWarnings("ImmutableEnumChecker") // the lists are unmodifiable
  private final List<Metric> metrics;

  TenantWorkload(int defaultTenants, String description, List<Metric> metrics) {
    this.defaultTenants = defaultTenants;
    this.description = description;
    this.metrics = metrics;
  }

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  String description() {
    return description;
  }

  /// The rows of its report.
  List<Metric> metrics() {
    return metrics;
  }

  int defaultTenants() {
    return defaultTenants;
  }

  /// Two workloads need another keyspace.
  int tenantsMax() {
    return TenantSetup.KEYSPACES_MAX - (this == BUSY || this == STARTS ? 1 : 0);
  }

  /// The tenants of the cluster that the others are compared with.
  int fewestTenants() {
    return this == STARTS ? 0 : 1;
  }

  /// Whether it runs in the reference deployment.
  boolean isReference() {
    return this == REFERENCE || this == ARCHIVE;
  }

  boolean isPlannedWork() {
    return this == RESTART || this == GROW;
  }

  int members() {
    return isReference() ? 5 : 3;
  }
}
