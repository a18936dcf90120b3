package io.quorate.runtime.node;

import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.replica.Replica;
import io.quorate.wal.LogRecord;
import java.time.Duration;
import java.util.List;

/// Limits the length of a node's log on the disk. All groups write into one log, so the group that
/// needs the oldest segment decides which segments stay.
///
/// Groups make the log shorter by taking snapshots
/// ([io.quorate.runtime.snapshot.Snapshots#shortenLog]).
///
/// Owned by the node's thread.
public final class LogCompaction {
  /// By this factor a group may need more segments while a member fetches a snapshot of it.
  private static final int WHILE_FETCHED = 4;

  /// How often groups are asked for snapshots while the disk is full. An attempt that finds no room
  /// may make some for the next one.
  private static final Duration RELIEF_AGAIN = Duration.ofMinutes(1);

  private final Node node;
  private final Ports.Log log;
  private final RecoveredState recovery;
  private final Replicas replicas;
  private final int segmentsMax;

  /// The log's segment when its length was last checked.
  private long segmentSeen;

  /// When to ask the groups for snapshots next, if the disk is full.
  private long relieveAt;

  /// Segments before this one are deleted, or will be soon.
  private long droppedBefore;

  LogCompaction(Node node) {
    this.node = node;
    this.log = node.log;
    this.recovery = node.recovery;
    this.replicas = node.replicas;
    this.segmentsMax = node.options.snapshots().segmentsMax();
  }

  /// Checks the limits: the length after each new segment, and whether the disk is full.
  ///
  /// @return whether a group was asked for a snapshot
  boolean run(long now) {
    long segment = log.segment();
    boolean told = false;
    if (!node.disk.isFull()) {
      relieveAt = now;
    } else if (relieveAt - now <= 0) {
      relieveAt = now + RELIEF_AGAIN.toNanos();
      told = relieve(segment);
    }
    if (segment == segmentSeen) {
      return told;
    }
    segmentSeen = segment;
    boolean isWrittenAgain = !node.registers.isEmpty() || !recovery.coordinator().isEmpty();
    for (Replica<?, ?> replica : replicas.all()) {
      replica.log.segmentBegins(segment);
      long max =
          replica.snapshots.isBeingFetched() ? (long) WHILE_FETCHED * segmentsMax : segmentsMax;
      if (segment - replica.log.firstNeededSegment() >= max) {
        if (replica.log.isSettled()) {
          isWrittenAgain |= writeAgain(replica, segment);
        } else {
          replica.snapshots.shortenLog();
          told = true;
        }
      }
    }
    if (isWrittenAgain && segment - droppedBefore >= segmentsMax) {
      needsLess(); // no snapshot will lead to it
    }
    return told;
  }

  /// Asks all groups for snapshots because the disk is full. A snapshot is mostly smaller than the
  /// segments that it replaces. While the disk is full the log takes no commands, so nothing else
  /// would make it shorter.
  private boolean relieve(long segment) {
    boolean told = false;
    for (Replica<?, ?> replica : replicas.all()) {
      told |= replica.snapshots.freeSpace();
      if (replica.log.firstNeededSegment() < segment && !replica.log.isSettled()) {
        replica.snapshots.shortenLog();
        told = true;
      }
    }
    return told;
  }

  /// Writes what is left of a replica's log once more, so that it needs no old segment. This must
  /// be one record: after a crash the first of several records might be there alone, and would
  /// replace all entries that had followed it.
  private boolean writeAgain(Replica<?, ?> replica, long segment) {
    List<LogRecord> rest = node.codec.encodeWhole(replica.group, replica.engine.retainedLog());
    boolean isShort = rest.isEmpty() || (rest.size() == 1 && log.fits(rest.getFirst()));
    if (isShort) {
      node.writes.addAll(rest);
      replica.log.writtenAgain(segment);
    }
    return isShort;
  }

  /// Some replica needs less of the log than before. Records in old segments that are not entries
  /// are written again, and then the segments are deleted.
  public void needsLess() {
    long needed = Math.min(log.segment(), recovery.firstNeededSegment());
    for (Replica<?, ?> replica : replicas.all()) {
      needed = Math.min(needed, replica.log.firstNeededSegment());
    }
    if (needed <= droppedBefore) {
      return;
    }
    droppedBefore = needed;
    long before = needed;
    for (Replica<?, ?> replica : replicas.all()) {
      node.writes.addAll(node.codec.encode(replica.group, replica.engine.checkpoint()));
    }
    node.registers.recordAgain();
    node.introductions.recordAgain();
    node.upgrade.recordAgain();

    recovery.dropped().forEach(group -> node.writes.add(node.codec.encodeDropped(group)));
    recovery
        .incarnations()
        .forEach((peer, incarnation) ->
            node.writes.add(node.codec.encodeIncarnation(peer, incarnation)));
    recovery
        .addresses()
        .forEach((peer, where) -> node.writes.add(node.codec.encodeAddresses(peer, where)));
    node.writes.addAll(recovery.coordinator().encode(node.codec));
    node.writes.whenDurable(() -> log.dropBefore(before));
  }
}
