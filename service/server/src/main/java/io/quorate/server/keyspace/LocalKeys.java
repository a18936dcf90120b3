package io.quorate.server.keyspace;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.state.KvStore;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.keyspace.watch.ChangeFeed;
import io.quorate.store.KvStateMachine;
import java.util.List;
import java.util.function.LongSupplier;

/// What a server adds to the keys of a keyspace: it counts operations, charges the views of long
/// reads, and passes changes on to watchers.
final class LocalKeys implements KvStateMachine.Listener {
  /// As etcd's default of `--warning-apply-duration`.
  private static final long SLOW_APPLY_NANOS = 100_000_000;

  private final KvCounters counts = new KvCounters();
  private final ApplyDurations durations = new ApplyDurations();
  private final LeaseCounters leases = new LeaseCounters();
  private final CompactionTimes compactions;
  private final OpenViews views;
  private final ChangeFeed changes = new ChangeFeed(new KvStore().changes());
  private final LongSupplier now;
  private long applyingSince;
  private boolean wasCompacting;
  private long residentBytes;
  private Runnable onUpkeep = () -> {};
  private Runnable onMaintenance = () -> {};
  private volatile KeyspaceListener listener = new KeyspaceListener() {};

  LocalKeys(OpenViews views, LongSupplier now) {
    this.views = views;
    this.now = now;
    this.compactions = new CompactionTimes(now);
  }

  KvCounters counts() {
    return counts;
  }

  long applyingSince() {
    return applyingSince;
  }

  LeaseCounters leaseCounts() {
    return leases;
  }

  MetricSource metrics() {
    return text ->
        List.of(counts, durations, leases, compactions).forEach(each -> each.writeTo(text));
  }

  ChangeFeed changes() {
    return changes;
  }

  void listen(KeyspaceListener other) {
    listener = other;
  }

  /// Sets the action for when the store changes without a command. Called on the node's thread.
  void onUpkeep(Runnable action) {
    onUpkeep = action;
  }

  /// Sets the action for each run of the store's maintenance, which also handles damaged files.
  void onMaintenance(Runnable action) {
    onMaintenance = action;
  }

  @Override
  public void onApplying() {
    applyingSince = now.getAsLong();
  }

  @Override
  public void onExecuted(KvStore store, KvResult result) {
    listener.onExecuted(store, result);
  }

  @Override
  public void onApplied(KvStateMachine keys, long index, Bytes command, KvResult result) {
    count(keys.store(), command, result);
    wasCompacting |= !keys.store().isCompactionDone();
    views.charge(keys.store());
    changes.publish(keys.store().changes());
    listener.onApplied(keys.store(), result);
  }

  private void count(KvStore store, Bytes command, KvResult result) {
    long nanos = now.getAsLong() - applyingSince;
    counts.applied(result);
    if (nanos > SLOW_APPLY_NANOS) {
      counts.slowApply();
    }
    durations.add(command, result, nanos);
    leases.applied(command, result);
    if (result instanceof KvResponse.Compact) {
      compactions.begin(applyingSince);
    }
    compactions.endIfDone(store);
  }

  @Override
  public void onMaintained(KvStateMachine keys, boolean hasOutcomes) {
    onMaintenance.run();
    noteUpkeep(keys);
    compactions.endIfDone(keys.store());
    views.removeOver(keys.store());
    views.charge(keys.store());
    if (hasOutcomes) {
      changes.publish(keys.store().changes()); // watchers may have waited for a value
    } else {
      changes.renew(keys.store().changes());
    }
  }

  /// Most runs of the maintenance change nothing.
  private void noteUpkeep(KvStateMachine keys) {
    if (wasCompacting || keys.residentBytes() != residentBytes) {
      wasCompacting = !keys.store().isCompactionDone();
      residentBytes = keys.residentBytes();
      onUpkeep.run();
    }
  }

  @Override
  public void onViewsExpired(long before) {
    views.endBefore(before);
  }

  @Override
  public void onLoading() {
    views.endAll();
  }

  @Override
  public void onLoaded(KvStateMachine keys) {
    compactions.loaded(keys.store());
    views.clear();
    views.charge(keys.store());
    changes.publish(keys.store().changes());
    listener.onLoaded(keys.store());
    wasCompacting = true;
    onUpkeep.run();
  }

  /// Called when the keys are not used any more.
  void release() {
    views.clear();
    changes.end();
  }
}
