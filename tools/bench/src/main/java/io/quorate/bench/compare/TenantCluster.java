package io.quorate.bench.compare;

import java.util.Map;

/// One cluster of a [TenantWorkload], with its clients. It sends no requests between the calls, so
/// that the other clusters can be measured meanwhile.
sealed interface TenantCluster extends AutoCloseable permits ActiveTenants, TenantStarts {
  /// Starts the cluster and creates its tenants.
  void start() throws InterruptedException;

  /// @param updates how many unmeasured updates the cluster gets
  void warmUp(int updates) throws InterruptedException;

  Map<Metric, Double> measureRound() throws InterruptedException;

  /// The figures that belong to no single round.
  Map<Metric, Double> totals();

  /// Kills the servers.
  @Override
  void close();
}
