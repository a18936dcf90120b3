package io.quorate.bench.compare;

import java.util.Map;

/// One cluster of a [TenantWorkload], with its clients. It sends no requests between the calls, so
/// that the other clusters can be measured meanwhile.
sealed interface TenantCluster extends AutoCloseable
    permits ActiveTenants, ArchivedTenants, PlannedWork, TenantStarts {
  /// Starts the cluster and creates its tenants.
  void start() throws InterruptedException;

  /// Prepares the first round.
  void warmUp() throws InterruptedException;

  Map<Metric, Double> measureRound() throws InterruptedException;

  /// Follows the last round, and returns the figures that belong to no single round.
  Map<Metric, Double> finish() throws InterruptedException;

  /// Kills the servers.
  @Override
  void close();
}
