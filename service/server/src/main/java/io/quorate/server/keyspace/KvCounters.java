package io.quorate.server.keyspace;

import io.quorate.kv.Conflict;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Counts the operations on keys at this node as etcd does: failed requests do not count, and a txn
/// counts only if it contains more than one operation.
public final class KvCounters implements MetricSource {
  private final LongAdder puts = new LongAdder();
  private final LongAdder deletes = new LongAdder();
  private final LongAdder ranges = new LongAdder();
  private final LongAdder txns = new LongAdder();
  private final LongAdder slowApplies = new LongAdder();
  private final AtomicLong revision = new AtomicLong();

  public KvCounters() {}

  /// Counts an applied command. Called only by the thread that applies the log.
  void applied(KvResult result) {
    switch (result) {
      case KvResponse.OfOperation done -> {
        done(done);
        revision.setOpaque(done.revision());
      }
      case KvResponse.Commit(var now) -> revision.setOpaque(now);
      case KvResponse.Finish(var now, _) -> revision.setOpaque(now);
      case KvResponse.RevokeLease(var now) -> revision.setOpaque(now);
      case KvResponse.AttachTreeSession(var now, _) -> revision.setOpaque(now);
      case KvResponse.ChangeTree(var now, _) -> revision.setOpaque(now);
      case KvResponse.DeleteUnusedNodes(var now) -> revision.setOpaque(now);
      case KvResponse.Compact _,
          KvResponse.Prepare _,
          KvResponse.GrantLease _,
          KvResponse.TakeOverLeases _,
          KvError _,
          Conflict _ -> {}
    }
  }

  void slowApply() {
    slowApplies.increment();
  }

  /// Counts an executed request, including reads. Thread-safe.
  public void done(KvResponse.OfOperation operation) {
    switch (operation) {
      case KvResponse.Put _ -> puts.increment();
      case KvResponse.DeleteRange _ -> deletes.increment();
      case KvResponse.Range _ -> ranges.increment();
      case KvResponse.Txn txn -> {
        txn.responses().forEach(this::done);
        txns.add(txn.responses().size() > 1 ? 1 : 0);
      }
    }
  }

  /// The number of operations on keys.
  public long operations() {
    return puts.sum() + deletes.sum() + ranges.sum();
  }

  /// The number of operations on keys by type: `put`, `delete` and `range`.
  public SortedMap<String, Long> byType() {
    return new TreeMap<>(Map.of("put", puts.sum(), "delete", deletes.sum(), "range", ranges.sum()));
  }

  @Override
  public void writeTo(MetricsText text) {
    text.counter("etcd_mvcc_put_total", puts.sum(), "Puts, including those in txns.");
    text.counter("etcd_mvcc_delete_total", deletes.sum(), "Deletes, including those in txns.");
    text.counter("etcd_mvcc_range_total", ranges.sum(), "Reads, including those in txns.");
    text.counter("etcd_mvcc_txn_total", txns.sum(), "Txns with more than one operation.");
    text.counter(
        "etcd_server_slow_apply_total",
        slowApplies.sum(),
        "Commands whose execution took more than 100 ms.");
    text.gauge(
        "etcd_debugging_mvcc_current_revision",
        revision.getOpaque(),
        "The revision after the last command, 0 before the first.");
  }
}
