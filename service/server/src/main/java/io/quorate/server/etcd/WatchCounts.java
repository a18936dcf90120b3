package io.quorate.server.etcd;

import io.quorate.server.metrics.MetricSource;
import io.quorate.server.metrics.MetricsText;
import java.util.concurrent.atomic.LongAdder;

/// How many watchers the clients of this server have, and on how many calls. Thread-safe.
final class WatchCounts implements MetricSource {
  final LongAdder watchers = new LongAdder();
  final LongAdder streams = new LongAdder();
  final LongAdder events = new LongAdder();
  final LongAdder refused = new LongAdder();

  @Override
  public void writeTo(MetricsText text) {
    text.gauge("etcd_debugging_mvcc_watcher_total", watchers.sum(), "Watchers.");
    text.gauge("etcd_debugging_mvcc_watch_stream_total", streams.sum(), "Calls with watchers.");
    text.counter("etcd_debugging_mvcc_events_total", events.sum(), "Events sent to watchers.");
    text.counter(
        "quorate_watchers_refused_total",
        refused.sum(),
        "Watchers that were refused for lack of memory.");
  }
}
