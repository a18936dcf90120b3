package io.quorate.server.keyspace.space;

import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.LeaseHold;
import io.quorate.memory.Account;
import io.quorate.server.base.visit.Visit;
import io.quorate.server.cluster.Quota;
import io.quorate.server.flags.AutoCompaction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;

/// Names the revision at which the leader of a keyspace compacts its history without a client's
/// request. The first [Reason] that applies decides. It has no clock and submits nothing;
/// [Compactor] carries out its steps, one at a time.
final class CompactionPolicy {
  enum Reason {
    /// The keyspace's retention, or that of the flags, asks for it. The rhythm is etcd's.
    RETENTION,
    /// A compaction keeps the keys that its own revision has deleted, because a watch may still
    /// begin there. But "delete, then compact at the present revision" is the remedy for a full
    /// store, so the leader compacts one revision further.
    KEPT_DELETIONS,
    /// ZooKeeper's clients cannot read the history of a tree. The store itself drops it only after
    /// many revisions, and one revision may have thousands of changes.
    TREE_HISTORY,
    /// Transactions over databases write and delete a key each. They share their keyspace with
    /// other clients, so its history stays until half of the space is used, and the newest part
    /// even then. Applies only to a keyspace that has their decision log.
    DECISION_HISTORY
  }

  sealed interface Step {}

  record Compact(long revision, Reason reason) implements Step {}

  /// Makes the revision that [Reason#KEPT_DELETIONS] needs, since a full store refuses the writes
  /// of clients.
  record AddRevision() implements Step {}

  private static final long NO_REVISION = Long.MIN_VALUE;
  private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();
  private static final long REVISION_CHECK_NANOS = Duration.ofMinutes(5).toNanos();
  private static final int SAMPLES_PER_COMPACTION = 10;

  /// Smaller deletions are not worth a revision that no client has asked for.
  private static final long KEPT_DELETION_BYTES_MIN = 1 << 20;

  /// At its quota a keyspace needs the room. The tombstone of the added revision is smaller.
  private static final long KEPT_DELETION_BYTES_MIN_AT_QUOTA = 1 << 10;

  /// History that no client knows of may take this part of the quota, or of the resident memory.
  private static final int HISTORY_PART = 16;

  private static final long TREE_HISTORY_BYTES_MAX = 128 << 20;

  /// With less room in its quota, a tree may refuse an ordinary request, or be reported as full.
  private static final long TREE_ROOM_BYTES_MIN = 2 << 20;

  /// This part of the revisions stays after a compaction for [Reason#DECISION_HISTORY].
  private static final int KEPT_PART = 4;

  private Quota quota;
  private final Account resident;
  private long residentReserve;

  /// Samples of the store's revision that cover the retention period, the oldest first.
  private final ArrayDeque<Long> sampledRevisions = new ArrayDeque<>();

  /// The retention for which the samples were taken. Their distance depends on its period.
  private AutoCompaction sampledRetention = new AutoCompaction.Off();

  private long lastSampleNanos;
  private long samplesSinceCompaction;

  /// The revision at which the retention asks for a compaction that has not begun.
  private long retentionRevision = NO_REVISION;

  /// The compaction whose kept deletions are being freed, and the one that frees them. The latter
  /// gets no successor in turn, so the history that a client has kept stays.
  private long followedCompaction = NO_REVISION;

  private long followingCompaction = NO_REVISION;

  /// The smallest sizes of the store since its history was compacted for space. Growth beyond them
  /// may be history.
  private long leastResidentBytes = Long.MAX_VALUE;

  private long leastBytesInUse = Long.MAX_VALUE;

  /// @param resident shared by all keyspaces of the server
  CompactionPolicy(Quota quota, Account resident, long nowNanos) {
    this.quota = quota;
    this.resident = resident;
    this.lastSampleNanos = nowNanos;
  }

  void setResidentReserve(long bytes) {
    residentReserve = bytes;
  }

  void setQuota(Quota changed) {
    quota = changed;
  }

  /// Whether the leader is going to compact for [Reason#KEPT_DELETIONS].
  static boolean willFreeDeletions(KvStore store, Quota quota) {
    return keepsManyDeletions(store, quota) && store.revision() <= store.compactRevision() + 1;
  }

  private static boolean keepsManyDeletions(KvStore store, Quota quota) {
    return store.keptDeletions()
        >= (quota.isReached(store.bytesInUse())
            ? KEPT_DELETION_BYTES_MIN_AT_QUOTA
            : KEPT_DELETION_BYTES_MIN);
  }

  /// Notes the store's revision and size. Followers call this, too, so a new leader knows the
  /// revisions of the retention period.
  void observe(KvStore store, AutoCompaction retention, boolean leads, long nowNanos) {
    if (!retention.equals(sampledRetention)) {
      sampledRetention = retention;
      sampledRevisions.clear();
      samplesSinceCompaction = 0;
      retentionRevision = NO_REVISION;
    }
    switch (retention) {
      case AutoCompaction.Off _ -> {}
      case AutoCompaction.Periodic(var period) ->
          sample(store.revision(), period.toNanos(), nowNanos);
      case AutoCompaction.Revisions(var count) -> {
        if (nowNanos - lastSampleNanos >= REVISION_CHECK_NANOS) {
          lastSampleNanos = nowNanos;
          retentionRevision = store.revision() - count;
        }
      }
    }
    if (leads) {
      leastResidentBytes = Math.min(leastResidentBytes, store.residentMemory());
      leastBytesInUse = Math.min(leastBytesInUse, store.bytesInUse());
    } else {
      retentionRevision = NO_REVISION;
    }
  }

  /// When [#observe] takes its next sample.
  long nextSample() {
    return switch (sampledRetention) {
      case AutoCompaction.Off _ -> Visit.NEVER;
      case AutoCompaction.Periodic(var period) ->
          lastSampleNanos + sampleIntervalNanos(period.toNanos());
      case AutoCompaction.Revisions _ -> lastSampleNanos + REVISION_CHECK_NANOS;
    };
  }

  private static long sampleIntervalNanos(long periodNanos) {
    return Math.max(1, Math.min(periodNanos, HOUR_NANOS) / SAMPLES_PER_COMPACTION);
  }

  /// Whether other keyspaces can make a step due, although the resident memory is not
  /// [scarce][Compactor#isMemoryScarce]. Only a few keyspaces can have grown so much.
  boolean hasGrown(KvStore store) {
    return store.residentMemory() - leastResidentBytes > resident.bytesMax() / HISTORY_PART;
  }

  /// A compaction is due after the first period, and then once a period, but at least once an hour.
  private void sample(long revision, long periodNanos, long nowNanos) {
    long intervalNanos = sampleIntervalNanos(periodNanos);
    if (nowNanos - lastSampleNanos < intervalNanos) {
      return;
    }
    lastSampleNanos = nowNanos;
    sampledRevisions.add(revision);
    samplesSinceCompaction++;
    if (sampledRevisions.size() > periodNanos / intervalNanos) {
      long revisionPeriodAgo = sampledRevisions.remove();
      if (samplesSinceCompaction >= SAMPLES_PER_COMPACTION) {
        samplesSinceCompaction = 0;
        retentionRevision = revisionPeriodAgo;
      }
    }
  }

  /// The step that the leader should take now, if any.
  Optional<Step> next(KvStore store) {
    long revision = store.revision();
    long compacted = store.compactRevision();
    if (retentionRevision > Math.max(0, compacted)) {
      return Optional.of(new Compact(retentionRevision, Reason.RETENTION));
    }
    if (revision == compacted) {
      return compacted != followedCompaction && needsFollowingCompaction(store)
          ? Optional.of(new AddRevision())
          : Optional.empty();
    }
    if (followingCompaction != compacted + 1
        && (compacted == followedCompaction || needsFollowingCompaction(store))) {
      return Optional.of(new Compact(compacted + 1, Reason.KEPT_DELETIONS));
    }
    if (!store.isCompactionDone()) {
      return Optional.empty();
    }
    if (store.hasTree()) {
      return isTreeHistoryTooLarge(store)
          ? Optional.of(new Compact(revision, Reason.TREE_HISTORY))
          : Optional.empty();
    }
    long keptRevisions = (revision - Math.max(0, compacted)) / KEPT_PART;
    return isNearLimit(store) || isHalfFullAndGrown(store)
        ? Optional.of(new Compact(revision - keptRevisions, Reason.DECISION_HISTORY))
        : Optional.empty();
  }

  /// Notes that the leader submits the step, which [#next] then does not name again.
  void begin(Step step, KvStore store) {
    switch (step) {
      case AddRevision() -> followedCompaction = store.compactRevision();
      case Compact(var revision, var reason) -> {
        switch (reason) {
          case RETENTION -> retentionRevision = NO_REVISION;
          case KEPT_DELETIONS -> {
            followedCompaction = store.compactRevision();
            followingCompaction = revision;
          }
          case TREE_HISTORY, DECISION_HISTORY -> {
            leastResidentBytes = store.residentMemory();
            leastBytesInUse = store.bytesInUse();
          }
        }
      }
    }
  }

  /// Notes that the step was refused, or has an unknown outcome. Steps for kept deletions are
  /// retried. The other reasons apply again as the history grows.
  void fail(Step step) {
    if (step instanceof AddRevision) {
      followedCompaction = NO_REVISION;
    } else if (step instanceof Compact compact && compact.reason == Reason.KEPT_DELETIONS) {
      followingCompaction = NO_REVISION;
    }
  }

  /// Near a limit, deletions are also freed if another write came after them, as a small one can at
  /// any time.
  private boolean needsFollowingCompaction(KvStore store) {
    return keepsManyDeletions(store, quota)
        && (store.revision() == store.compactRevision() || isNearLimit(store))
        && store.compactRevision() != followingCompaction
        && LeaseHold.in(store).isEmpty();
  }

  private boolean isNearLimit(KvStore store) {
    return quota.isReached(store.bytesInUse())
        || KeyspaceSize.isNearlyFull(resident, residentReserve);
  }

  private boolean isHalfFullAndGrown(KvStore store) {
    return (store.bytesInUse() > quota.bytes() / 2
            && store.bytesInUse() - leastBytesInUse > quota.bytes() / HISTORY_PART)
        || (resident.bytes() > resident.bytesMax() / 2 && hasGrown(store));
  }

  /// Near a limit any history is too large, so that every deletion frees its space.
  private boolean isTreeHistoryTooLarge(KvStore store) {
    long historyBytesMax = quota.bytes() / HISTORY_PART;
    return store.bytesInUse() - leastBytesInUse > Math.min(TREE_HISTORY_BYTES_MAX, historyBytesMax)
        || !quota.allows(Math.max(TREE_ROOM_BYTES_MIN, historyBytesMax), store.bytesInUse())
        || resident.room() - residentReserve < resident.bytesMax() / HISTORY_PART;
  }
}
