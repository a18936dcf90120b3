package io.quorate.simulator.scaling;

import java.time.Duration;

/// Measures clusters with many groups. The same arguments give the same result.
public final class Scaling {
  /// The time before the measurement begins.
  private static final Duration WARM_UP = Duration.ofMillis(200);

  /// The time in which all groups quiesce.
  private static final Duration QUIESCING = Duration.ofSeconds(10);

  /// The duration of the measurement of idle groups.
  private static final Duration IDLE_TIME = Duration.ofSeconds(10);

  private Scaling() {}

  /// Measures the throughput for clients.
  ///
  /// @throws IllegalStateException if a member has not applied exactly the commands of its group
  public static Throughput measure(Load load) {
    Deployment deployment = load.deployment();
    Duration length = load.length();
    ScalingCluster cluster = new ScalingCluster(deployment);
    cluster.electPlannedLeaders();
    ClosedLoop clients = new ClosedLoop(cluster);
    clients.begin(load.outstanding());
    cluster.advance(WARM_UP);
    clients.countFromNow();
    ResourceUsage before = cluster.usage();
    cluster.advance(length);
    long[] latencies = clients.latencies();
    ResourceUsage work = cluster.usage().since(before);
    clients.end();
    long commands = latencies.length;
    return new Throughput(
        deployment.nodes(),
        deployment.groups(),
        commands / seconds(length),
        quantileMillis(latencies, 0.5),
        quantileMillis(latencies, 0.99),
        ofEach(work.messages(), commands),
        ofEach(work.syncs(), commands),
        busy(deployment, work, length),
        clients.failed());
  }

  /// Measures the cost of idle groups.
  public static IdleCost measureIdle(Deployment deployment) {
    ScalingCluster cluster = new ScalingCluster(deployment);
    cluster.electPlannedLeaders();
    cluster.advance(QUIESCING);
    ResourceUsage before = cluster.usage();
    cluster.advance(IDLE_TIME);
    ResourceUsage work = cluster.usage().since(before);
    return new IdleCost(
        deployment.nodes(),
        deployment.groups(),
        work.messages() / seconds(IDLE_TIME),
        busy(deployment, work, IDLE_TIME));
  }

  private static double seconds(Duration length) {
    return length.toNanos() / 1e9;
  }

  /// 0 if there are none.
  private static double ofEach(long count, long commands) {
    return commands == 0 ? 0 : (double) count / commands;
  }

  private static double busy(Deployment deployment, ResourceUsage work, Duration length) {
    return (double) work.busyNanos() / length.toNanos() / deployment.nodes();
  }

  /// The smallest value that is not exceeded by this part of the values; 0 if there are none.
  private static double quantileMillis(long[] sorted, double part) {
    return sorted.length == 0 ? 0 : sorted[(int) Math.ceil(part * sorted.length) - 1] / 1e6;
  }
}
