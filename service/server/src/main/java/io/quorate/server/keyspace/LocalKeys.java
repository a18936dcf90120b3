package io.quorate.server.keyspace;

import static java.util.Objects.requireNonNull;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KvResult;
import io.quorate.kv.KvStore;
import io.quorate.server.watch.ChangeFeed;
import io.quorate.store.KvStateMachine;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// What a server adds to the keys of a keyspace: it counts operations, reports the memory that the
/// keys take, ends long reads that hold too much of it, and passes changes on to watchers.
final class LocalKeys implements KvStateMachine.Listener {
  /// As etcd's default of `--warning-apply-duration`.
  private static final long SLOW_APPLY_NANOS = 100_000_000;

  private final KvCounters counts = new KvCounters();
  private final OpenViews views;
  private final ChangeFeed changes = new ChangeFeed(new KvStore().changes());
  private final StoreMemory memory;
  private final LongSupplier now;
  private long applyingSince;
  private KeyspaceListener listener = new KeyspaceListener() {};

  /// The bytes last reported to `memory`.
  private long reportedBytes;

  private long reportedChangedBytes;

  /// The state machine and its gathered changes, as last reported.
  private @Nullable KvStateMachine reportedKeys;

  private long reportedUnwritten;

  /// @param memory shared by all keyspaces of the server
  LocalKeys(StoreMemory memory, OpenViews views, LongSupplier now) {
    this.views = views;
    this.memory = memory;
    this.now = now;
  }

  /// The state machine that this object follows.
  KvStateMachine stateMachine() {
    return new KvStateMachine(memory.files(), memory.pages(), this);
  }

  KvCounters counts() {
    return counts;
  }

  ChangeFeed changes() {
    return changes;
  }

  StoreMemory memory() {
    return memory;
  }

  void listen(KeyspaceListener other) {
    listener = other;
  }

  @Override
  public void onApplying() {
    applyingSince = now.getAsLong();
  }

  @Override
  public void onApplied(KvStateMachine keys, long index, Bytes command, KvResult result) {
    counts.applied(result);
    if (now.getAsLong() - applyingSince > SLOW_APPLY_NANOS) {
      counts.slowApply();
    }
    reportMemory(keys);
    changes.publish(keys.store().changes());
    listener.onApplied(keys.store(), result);
  }

  @Override
  public void onMaintained(KvStateMachine keys, boolean hasOutcomes) {
    views.removeOver(keys.store());
    reportUnwritten(keys);
    reportMemory(keys);
    if (hasOutcomes) {
      changes.publish(keys.store().changes()); // watchers may have waited for a value
    } else {
      changes.renew(keys.store().changes());
    }
  }

  @Override
  public void onLoading() {
    views.endAll();
  }

  @Override
  public void onLoaded(KvStateMachine keys) {
    views.clear();
    reportMemory(keys);
    changes.publish(keys.store().changes());
    listener.onLoaded(keys.store());
  }

  /// Called when the keys are not used any more: reports that they take no memory.
  void release() {
    views.clear();
    reportMemory(0);
    reportChanged(0);
    memory.unwritten(this, 0);
    changes.end();
  }

  private void reportUnwritten(KvStateMachine keys) {
    if (keys.unwrittenBytes() != reportedUnwritten) {
      reportedKeys = keys;
      reportedUnwritten = keys.unwrittenBytes();
      memory.unwritten(this, reportedUnwritten);
    }
  }

  /// See [KvStateMachine#flushSoon].
  void flushSoon() {
    requireNonNull(reportedKeys).flushSoon();
  }

  /// Reports how much memory the keys take, and ends long reads if they hold too much.
  private void reportMemory(KvStateMachine keys) {
    KvStore store = keys.store();
    // Little is not counted: it would make writes fail instead of wait.
    long held = memory.isWorthWaitingFor(keys.heldBySnapshot()) ? keys.heldBySnapshot() : 0;
    reportChanged(store.memoryUntilSnapshot() + held);
    reportMemory(store.memoryInUse() + held);
    views.charge(store);
  }

  private void reportChanged(long bytes) {
    if (bytes != reportedChangedBytes) {
      memory.addChanged(bytes - reportedChangedBytes);
      reportedChangedBytes = bytes;
    }
  }

  private void reportMemory(long bytes) {
    if (bytes != reportedBytes) {
      memory.add(bytes - reportedBytes);
      reportedBytes = bytes;
    }
  }
}
