package io.quorate.server.keyspace.status;

import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import java.util.function.Supplier;

/// Metrics of all groups of this node.
public final class GroupMetrics implements MetricSource {
  private final Supplier<GroupHealthSummary> groups;

  public GroupMetrics(Supplier<GroupHealthSummary> groups) {
    this.groups = groups;
  }

  @Override
  public void writeTo(MetricsText text) {
    GroupHealthSummary summary = groups.get();
    text.gauge(
        "quorate_groups",
        summary.hosted(),
        "Groups that this node hosts: one for each keyspace, and two for the cluster itself.");
    text.gauge("quorate_groups_led", summary.led(), "Groups that this node leads.");
    text.gauge(
        "quorate_groups_without_leader", summary.withoutLeader(), "Groups without a known leader.");
    text.gauge(
        "quorate_groups_lagging",
        summary.lagging(),
        "Groups in which this node has been behind for longer than an election timeout.");
    text.gauge(
        "quorate_lag_entries",
        summary.lagEntriesMax(),
        "Committed entries that this node has not applied yet, in the group with the most of"
            + " them.");
    text.gauge(
        "quorate_lag_seconds",
        summary.behindMax().toNanos() / 1e9,
        "Age of this node's state in the group where it is oldest; 0 while a leader is known and"
            + " all entries that it has reported as committed are applied.");
    text.gauge(
        "quorate_groups_slow",
        summary.slow(),
        "Groups that this node leads, and where reaching a quorum takes more than a tenth of the"
            + " election timeout.");
    text.gauge(
        "quorate_diverged_replicas",
        summary.divergedReplicas(),
        "Replicas in all groups whose state differs from that of the majority, or from every other"
            + " replica.");
  }
}
