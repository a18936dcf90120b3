/// Metrics in Prometheus's format. Metrics with the meaning of etcd's have etcd's names; others
/// begin with `quorate_`.
///
/// Events are counted where they happen. Counters that several threads update are
/// [java.util.concurrent.atomic.LongAdder]s, which are cheap. All other work is done when metrics
/// are requested: each [io.quorate.server.base.metrics.MetricSource] then writes its metrics to a
/// [io.quorate.server.base.metrics.MetricsText].
package io.quorate.server.base.metrics;
