package io.quorate.server.keyspace.space;

import io.quorate.server.base.visit.Visit;
import io.quorate.store.KvGroup;
import java.time.Duration;

/// Frees the memory of a keyspace that gets few writes. A small keyspace never reaches the sizes at
/// which pages are written and snapshots are taken, so it would hold its data twice: as pages and
/// as log entries.
///
/// Owned by the node's thread.
public final class IdleFlush {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /// A keyspace is idle if its log changes by less than this in an interval.
  private static final long IDLE_BYTES = 64 << 10;

  private static final long LOG_BYTES_MIN = 256 << 10;

  /// Without the log, a member that is behind has to fetch the whole state. So the log stays if the
  /// state is more than this many times as large.
  private static final int STATE_FACTOR_MAX = 8;

  private final KvGroup keys;
  private long checkedAtNanos;
  private long checkedLogBytes;
  private boolean hasWrittenPages;

  public IdleFlush(KvGroup keys, long nowNanos) {
    this.keys = keys;
    this.checkedAtNanos = nowNanos;
  }

  /// When [#maintain] has work, unless the log changes before.
  public long nextCheck() {
    return isWorthReplacing(keys.group().appliedLogBytes())
        ? checkedAtNanos + INTERVAL.toNanos()
        : Visit.NEVER;
  }

  private boolean isWorthReplacing(long logBytes) {
    return logBytes >= Math.max(LOG_BYTES_MIN, keys.replica().bytesInUse() / STATE_FACTOR_MAX);
  }

  /// To be called in each visit of the keyspace. The pages are written one interval before the
  /// snapshot, which would otherwise contain them.
  public void maintain(long nowNanos) {
    if (nowNanos - checkedAtNanos < INTERVAL.toNanos()) {
      return;
    }
    long logBytes = keys.group().appliedLogBytes();
    boolean isDue =
        Math.abs(logBytes - checkedLogBytes) < IDLE_BYTES
            && isWorthReplacing(logBytes)
            && keys.group().hasLogRoom();
    checkedAtNanos = nowNanos;
    checkedLogBytes = logBytes;
    if (isDue && hasWrittenPages) {
      keys.group().shortenLog();
    } else if (isDue) {
      keys.replica().writePagesSoon();
    }
    hasWrittenPages = isDue && !hasWrittenPages;
  }
}
