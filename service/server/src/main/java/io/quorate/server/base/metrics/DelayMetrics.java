package io.quorate.server.base.metrics;

import io.quorate.net.NodeLoop;
import io.quorate.runtime.NodeHandle;
import io.quorate.runtime.port.Delays;

/// etcd's metrics of late heartbeats and read indexes, over all groups of the node, and the load of
/// the node's thread, which causes both when it is high.
public final class DelayMetrics implements MetricSource {
  private final Delays delays;
  private final NodeLoop loop;

  public DelayMetrics(NodeHandle node) {
    this.delays = node.delays();
    this.loop = node.loop();
  }

  @Override
  public void writeTo(MetricsText text) {
    text.counter(
        "quorate_node_thread_busy_seconds_total",
        loop.busyTime().toNanos() / 1e9,
        "Time in which the thread of all groups worked instead of waiting. At a rate near 1, it limits this member.");
    text.counter(
        "quorate_log_damaged_reads_total",
        delays.failedLogReads().sum(),
        "Reads of old log entries that found damage. A snapshot replaces the entries; check the disk.");
    text.counter(
        "etcd_server_heartbeat_send_failures_total",
        delays.lateHeartbeats().sum(),
        "Heartbeats of active groups that this leader sent more than one interval late.");
    text.counter(
        "etcd_server_slow_read_indexes_total",
        delays.slowReadIndexes().sum(),
        "Requests for a read index without a response after half an election timeout.");
    text.counter(
        "etcd_server_read_indexes_failed_total",
        delays.failedReads().sum(),
        "Reads that timed out while they waited for a read index or its entries.");
  }
}
