package io.quorate.server.keyspace;

import io.quorate.kv.state.KvStore;
import io.quorate.server.base.metrics.Histogram;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.base.metrics.MetricsText.Kind;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/// Times the compactions of a keyspace, from their command until all obsolete versions are dropped.
/// Compactions that overlap count as one. Changed on the node's thread, and read by any thread.
final class CompactionTimes implements MetricSource {
  private final LongSupplier now;
  private final Histogram durations = new Histogram(100_000_000, 14, 1e6);
  private final LongAdder dropped = new LongAdder();
  private long droppedByStore;
  private OptionalLong runningSince = OptionalLong.empty();
  private volatile OptionalLong endedAt = OptionalLong.empty();

  /// @param now the node's time in nanoseconds
  CompactionTimes(LongSupplier now) {
    this.now = now;
  }

  void begin(long time) {
    runningSince = OptionalLong.of(runningSince.orElse(time));
  }

  /// Another store has replaced the one whose dropped versions were counted.
  void loaded(KvStore store) {
    droppedByStore = store.droppedVersions();
  }

  void endIfDone(KvStore store) {
    if (store.droppedVersions() != droppedByStore) {
      dropped.add(store.droppedVersions() - droppedByStore);
      droppedByStore = store.droppedVersions();
    }
    if (runningSince.isPresent() && store.isCompactionDone()) {
      long end = now.getAsLong();
      durations.add(end - runningSince.getAsLong());
      runningSince = OptionalLong.empty();
      endedAt = OptionalLong.of(end);
    }
  }

  @Override
  public void writeTo(MetricsText text) {
    durations.writeTo(
        text.family(
            "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
            Kind.HISTOGRAM,
            "Time from a compaction until its obsolete versions are dropped."));
    text.counter(
        "etcd_debugging_mvcc_db_compaction_keys_total",
        dropped.sum(),
        "Versions of keys that compactions have dropped.");
    OptionalLong end = endedAt;
    text.gauge(
        "etcd_debugging_mvcc_db_compaction_last",
        end.isEmpty()
            ? 0
            : Instant.now().minusNanos(now.getAsLong() - end.getAsLong()).getEpochSecond(),
        "Unix time at which the last compaction ended; 0 if none has since the start.");
  }
}
