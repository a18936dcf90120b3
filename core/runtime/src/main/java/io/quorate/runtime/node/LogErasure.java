package io.quorate.runtime.node;

import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.log.LogReads;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.replica.Replica;
import io.quorate.wal.snapshot.SnapshotStore;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes from the node's log what its groups have given up: entries that snapshots have replaced,
/// and those of dropped and released replicas.
///
/// A *round* ends the present segment early, and lets [LogCompaction] delete it and all before it.
/// That costs a new segment, and a copy or a snapshot of each active group. So all requests share
/// the next round, and rounds are rate-limited.
///
/// Owned by the node's thread.
final class LogErasure {
  private static final Logger LOG = LoggerFactory.getLogger(LogErasure.class);

  /// From the end of a replica to its round. Replicas often leave in series.
  private static final long DELAY_NANOS = Duration.ofMinutes(5).toNanos();

  /// The same after a start, when the groups first have to catch up.
  private static final long DELAY_AT_START_NANOS = Duration.ofMinutes(1).toNanos();

  /// How long a round leaves their entries to followers that restart or lag.
  private static final long FOLLOWER_NANOS_MAX = Duration.ofMinutes(1).toNanos();

  /// How long a round that nobody waits for is postponed while a member is away.
  private static final long ABSENCE_NANOS_MAX = Duration.ofMinutes(10).toNanos();

  private static final Duration INTERVAL = Duration.ofSeconds(30);
  private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long RETRY_NANOS_MAX = Duration.ofMinutes(1).toNanos();
  private static final long NEVER = Long.MAX_VALUE;

  private final NodeContext context;
  private final Ports.Log port;
  private final SnapshotStore store;
  private final Writes writes;
  private final RecordCodec codec;
  private final LogReads reads;
  private final RecoveredState recovery;
  private final Replicas replicas;
  private final LogCompaction compaction;
  private final BurstLimit limit = new BurstLimit(INTERVAL);

  // Rounds have numbers, from 1.
  private long begun;
  private long completed;

  /// The round after which nothing is left of former replicas.
  private long ofFormerReplicas;

  private boolean hasRun;
  private boolean isRequested;
  private long nextRoundAt = NEVER;

  // Of the round under way.
  private long firstKeptSegment;
  private boolean awaitsDisk;
  private long begunAt;
  private long retryAt;
  private long warnAt;

  LogErasure(
      NodeContext context,
      Ports ports,
      NodeLog log,
      RecoveredState recovery,
      Replicas replicas,
      LogCompaction compaction) {
    this.context = context;
    this.port = ports.log();
    this.store = ports.snapshots();
    this.writes = log.writes();
    this.codec = log.codec();
    this.reads = log.reads();
    this.recovery = recovery;
    this.replicas = replicas;
    this.compaction = compaction;
    this.ofFormerReplicas = recovery.hasFormerReplicas() ? 1 : 0;
  }

  /// A replica was dropped or released.
  void replicaLeft() {
    ofFormerReplicas = begun + 1;
  }

  /// Returns a round that begins after this call, as soon as possible.
  long request() {
    isRequested = true;
    nextRoundAt = context.now();
    retryAt = Math.min(retryAt, context.now() + POLL_NANOS);
    return begun + 1;
  }

  /// As [#request], but only for former replicas. That round may be complete already.
  long requestForFormerReplicas() {
    return ofFormerReplicas > begun ? request() : ofFormerReplicas;
  }

  boolean isComplete(long round) {
    return completed >= round;
  }

  /// @return when to call again at the latest
  long run(long now) {
    if (reads.takeDamage()) {
      var _ = request(); // a start that finds the damaged segment would have to rebuild the disk
    }
    if (ofFormerReplicas > begun && nextRoundAt == NEVER) {
      nextRoundAt = now + (hasRun ? DELAY_NANOS : DELAY_AT_START_NANOS);
    }
    hasRun = true;
    if (begun > completed) {
      proceed(now);
    } else if (now < nextRoundAt) {
      return nextRoundAt;
    } else if (!isPostponed(now) && limit.allows(now)) {
      begin(now);
    }
    return now + POLL_NANOS;
  }

  private boolean isPostponed(long now) {
    if (isRequested || now - nextRoundAt >= ABSENCE_NANOS_MAX) {
      return false;
    }
    if (now >= retryAt && compaction.awaitsMember()) {
      retryAt = now + FOLLOWER_NANOS_MAX;
    }
    return now < retryAt;
  }

  /// Records that are on their way to the disk may have the data, too.
  private void begin(long now) {
    limit.take(now);
    begun++;
    isRequested = false;
    nextRoundAt = NEVER;
    begunAt = now;
    retryAt = now;
    warnAt = now + DELAY_NANOS;
    afterWrites(() -> firstKeptSegment = port.segment() + 1);
  }

  private void afterWrites(Runnable action) {
    awaitsDisk = true;
    writes.whenDurable(() -> {
      awaitsDisk = false;
      action.run();
    });
  }

  private void proceed(long now) {
    if (now >= warnAt) {
      warnAt = now + DELAY_NANOS;
      warn();
    }
    if (awaitsDisk) {
      return;
    }
    if (port.segment() < firstKeptSegment) {
      if (port.endSegment(firstKeptSegment - 1, isShortOfSpace())) {
        writes.add(codec.encodeMarks(Map.of())); // says nothing, and begins the next segment
        afterWrites(() -> {});
      }
    } else if (port.firstSegment() < firstKeptSegment) {
      if (now >= retryAt) {
        vacate(now);
      }
    } else if (ofFormerReplicas <= completed) {
      completed = begun;
    } else if (now >= retryAt) {
      retryAt = nextRetry(now);
      completeIfFilesAreDeleted();
    }
  }

  /// Whether one more segment would leave the snapshots of a round less room than it takes itself.
  private boolean isShortOfSpace() {
    return port.space().roomBytes() < 2 * port.segmentBytes();
  }

  private void vacate(long now) {
    long waitEnd = begunAt + FOLLOWER_NANOS_MAX;
    boolean awaitsFollowers = now < waitEnd && !isShortOfSpace();
    retryAt = Math.min(nextRetry(now), awaitsFollowers ? waitEnd : NEVER);
    compaction.vacateBefore(firstKeptSegment, awaitsFollowers);
  }

  private long nextRetry(long now) {
    return now + Math.clamp((now - begunAt) / 2, POLL_NANOS, RETRY_NANOS_MAX);
  }

  private void completeIfFilesAreDeleted() {
    Set<Long> former = new HashSet<>(recovery.dropped());
    former.addAll(recovery.releases().absent());
    awaitsDisk = true;
    context.background(
        () -> store.hasNoFilesOf(former),
        areDeleted -> {
          awaitsDisk = false;
          if (areDeleted) {
            completed = begun;
            if (isComplete(ofFormerReplicas)) {
              LOG.info("erased the data of all replicas that were dropped or have moved away");
            }
          }
        });
  }

  private void warn() {
    List<String> holders =
        Stream.concat(
                recovery.groups().stream(),
                replicas.all().stream()
                    .filter(replica -> replica.firstNeededSegment() < firstKeptSegment)
                    .map(Replica::group))
            .limit(3)
            .map(group -> context.names().of(group))
            .toList();
    LOG.warn(
        "deleted data is still on the disk, because {}",
        holders.isEmpty() || port.full() || port.segment() < firstKeptSegment
            ? "the disk is full or stalls; free some space, or check the disk"
            : "the old log is needed by %s; check that they have a leader, and wait for their transfers"
                .formatted(holders));
  }
}
