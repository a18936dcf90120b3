package io.quorate.server.service.archive;

import io.quorate.api.archive.KeyspacePosition;
import io.quorate.api.archive.ReadPositionRequest;
import io.quorate.kv.Changes;
import io.quorate.kv.state.KvStore;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.watch.ChangeFeed;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a replica keeps for one archive between two calls: the states before recent compactions,
/// and a reservation that holds transactions. If either is lost, the archive gets a gap or the
/// archiver tries again. Used on the node's thread.
final class FollowedReplica {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedReplica.class);

  /// A state keeps a page in memory. The node bounds the replaced files that it pins.
  private static final int STATES_MAX = 64;

  private static final Duration KEEP_MAX = Duration.ofMinutes(10);
  private static final Duration HOLD_MAX = Duration.ofSeconds(2);

  private final Keyspace keyspace;
  private final KvStore store;
  private final Scheduler scheduler;
  private final ChangeFeed.Reader reader;

  /// The store counts its prepares from 0, so this tells its marks from those of other stores.
  private final long firstMark;

  private long expiresAt;
  private long keepNanos;
  private long archivedRevision;

  /// Whether the archive has all changes, as of the last call or maintenance.
  private boolean rests;

  private @Nullable Runnable endHold;

  FollowedReplica(Keyspace keyspace, KvStore store, Scheduler scheduler) {
    this.keyspace = keyspace;
    this.store = store;
    this.scheduler = scheduler;
    this.reader = keyspace.changes().reader();
    this.firstMark = scheduler.random(Long.MAX_VALUE / 2);
  }

  /// A replica has another store after it has loaded the state of another member.
  boolean isCurrent() {
    return !keyspace.changes().isEnded() && keyspace.keys().replica().store().equals(store);
  }

  /// Called by a linearizable query.
  KeyspacePosition position(ReadPositionRequest request) {
    long keepMillis =
        Math.min(Integer.toUnsignedLong(request.getKeepMillis()), KEEP_MAX.toMillis());
    keepNanos = Duration.ofMillis(keepMillis).toNanos();
    expiresAt = scheduler.nanoTime() + keepNanos;
    archivedRevision = request.getArchivedRevision();
    rests = archivedRevision == store.revision();
    if (!reader.keepAfter(request.getArchivedRevision())) {
      warnOfLoss(keyspace, request.getArchive(), request.getArchivedRevision());
    }
    KeyspacePosition.Builder position =
        KeyspacePosition.newBuilder()
            .setRevision(store.revision())
            .setLocked(store.hasPrepared())
            .setTransactionMark(firstMark + store.prepares())
            .setLeaseVersion(store.leaseVersion())
            .setEpoch(keyspace.status().engine().epoch());
    if (!request.hasKnownLeaseVersion() || request.getKnownLeaseVersion() != store.leaseVersion()) {
      store
          .leasesAfter(0)
          .forEach(lease -> position.addLeasesBuilder().setId(lease.id()).setTtl(lease.ttl()));
    }
    return position.build();
  }

  /// From any thread.
  static void warnOfLoss(Keyspace keyspace, String archive, long revision) {
    LOG.warn(
        "keyspace {}: reclaimed the disk space of compacted changes that the archive {} has not"
            + " stored since revision {}. The archive gets a gap; see the archiver's log",
        keyspace.entry().name(),
        archive,
        revision);
  }

  /// The oldest first.
  List<Changes> keptStates() {
    return reader.states();
  }

  void holdTransactions() {
    if (endHold == null) {
      Runnable begun = keyspace.requests().reserveAll();
      endHold = begun;
      scheduler.schedule(
          HOLD_MAX,
          () -> {
            if (begun.equals(endHold)) {
              admitTransactions();
            }
          });
    }
  }

  void admitTransactions() {
    Runnable end = endHold;
    endHold = null;
    if (end != null) {
      end.run();
    }
  }

  /// Gives up the oldest states if there are too many.
  ///
  /// @return whether the archiver may come back
  boolean maintain() {
    reader.keepLast(STATES_MAX);
    if (rests) {
      expiresAt = scheduler.nanoTime() + keepNanos;
      rests = keyspace.changes().revision() == archivedRevision && reader.states().size() == 1;
    }
    return isCurrent() && scheduler.nanoTime() - expiresAt < 0;
  }

  boolean rests() {
    return rests;
  }
}
