package io.quorate.kv.state;

import io.quorate.kv.HistoryEntry;
import io.quorate.kv.KeyValue;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.execute.Leases;
import io.quorate.kv.execute.PreparedTransactions;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.KeyTree;

/// Creates a store from the history of another one, such as a backup. The versions come in the
/// order in which they were written, so the history need not fit into memory.
public final class HistoryLoader {
  /// The log gets the opportunity to write its pages to files after so many bytes.
  private static final long MAINTAINED_BYTES = 256 << 10;

  private static final int ENTRY_OVERHEAD = 64;

  /// For a lease that is missing: the longest time that a client can ask for, 285 years. In etcd, a
  /// key without its lease never expires.
  private static final long FOREVER_SECONDS = 9_000_000_000L;

  private final KeyTree keys;
  private final ChangeLog log;
  private final Leases leases = new Leases();
  private long lastRevision;
  private int lastSub;
  private long unmaintainedBytes;
  private int missingLeases;

  /// @param keys no keys; the store will have them here
  /// @param log an empty one
  @SuppressWarnings("exports") // for the module that keeps the log in files
  public HistoryLoader(KeyTree keys, ChangeLog log) {
    this.keys = keys;
    this.log = log;
  }

  /// Adds a lease. It begins again with its whole time to live.
  ///
  /// @throws MalformedSnapshotException if it is invalid, or there are two with this id
  public void addLease(long id, long ttl) throws MalformedSnapshotException {
    if (id == 0 || ttl <= 0 || !leases.grant(id, ttl)) {
      throw new MalformedSnapshotException("invalid lease %x of %d seconds".formatted(id, ttl));
    }
  }

  /// Adds the next change.
  ///
  /// @throws MalformedSnapshotException if it is invalid or does not follow the last one
  public void add(HistoryEntry entry) throws MalformedSnapshotException {
    KeyValue kv = entry.kv();
    if (!isPlausible(kv) || !follows(kv.modRevision(), entry.sub())) {
      throw new MalformedSnapshotException(
          "invalid change at revision %d.%d".formatted(kv.modRevision(), entry.sub()));
    }
    lastRevision = kv.modRevision();
    lastSub = entry.sub();
    log.append(LoggedChange.of(kv, entry.sub(), keys.restore(kv, entry.sub()).replaced()));
    unmaintainedBytes += ENTRY_OVERHEAD + kv.key().length() + kv.value().length();
    if (unmaintainedBytes >= MAINTAINED_BYTES) {
      unmaintainedBytes = 0;
      var _ = log.maintain(keys);
    }
  }

  private static boolean isPlausible(KeyValue kv) {
    return !kv.key().isEmpty()
        && kv.modRevision() > 0
        && kv.version() >= 0
        && kv.createRevision() >= 0
        && kv.createRevision() <= kv.modRevision();
  }

  private boolean follows(long revision, int sub) {
    return revision > lastRevision || (revision == lastRevision && sub > lastSub);
  }

  /// How many leases were missing. Their keys exist for ever, as in etcd.
  public int missingLeases() {
    return missingLeases;
  }

  /// All changes and leases were added.
  ///
  /// @param revision the current one of the store
  /// @param compactRevision of the last compaction, -1 if there was none
  public KvStore finish(long revision, long compactRevision) throws MalformedSnapshotException {
    if (revision < Math.max(1, lastRevision) || compactRevision > revision) {
      throw new MalformedSnapshotException(
          "revision %d, compacted at %d, but the last change has revision %d"
              .formatted(revision, compactRevision, lastRevision));
    }
    keys.leases()
        .forEachLease(lease -> missingLeases += leases.grant(lease, FOREVER_SECONDS) ? 1 : 0);
    KvStore store =
        new KvStore(
            keys, log, new PreparedTransactions(), leases, revision, Math.max(-1, compactRevision));
    store.dropObsoleteVersions();
    return store;
  }
}
