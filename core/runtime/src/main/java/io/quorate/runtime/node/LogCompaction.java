package io.quorate.runtime.node;

import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.log.DiskState;
import io.quorate.runtime.log.EntryMemory;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.peer.ClusterUpgrade;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.replica.Replica;
import io.quorate.wal.LogRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Limits the length of a node's log, on the disk and in memory. All groups write into one log, so
/// the group that needs the oldest segment decides which segments stay.
///
/// Groups make the log shorter by taking snapshots
/// ([io.quorate.runtime.snapshot.Snapshots#shortenLog]).
///
/// Owned by the node's thread.
final class LogCompaction {
  /// By this factor a group may need more segments while a member fetches a snapshot of it.
  private static final int WHILE_FETCHED = 4;

  /// How often groups are asked for snapshots while the disk is full. An attempt that finds no room
  /// may make some for the next one.
  private static final Duration RELIEF_AGAIN = Duration.ofMinutes(1);

  private final Writes writes;
  private final RecordCodec codec;
  private final DiskState disk;
  private final EntryMemory entryMemory;
  private final ClusterUpgrade upgrade;
  private final RegisterGroups registers;
  private final Introductions introductions;
  private final Ports.Log port;
  private final RecoveredState recovery;
  private final Replicas replicas;
  private final int segmentsMax;

  /// The log's segment when its length was last checked.
  private long segmentSeen;

  /// When to ask the groups for snapshots next, if the disk is full.
  private long relieveAt;

  /// Segments before this one are deleted, or will be soon.
  private long droppedBefore;

  LogCompaction(
      NodeContext context,
      Ports.Log port,
      RecoveredState recovery,
      NodeLog log,
      ClusterUpgrade upgrade,
      Replicas replicas,
      RegisterGroups registers,
      Introductions introductions) {
    this.port = port;
    this.recovery = recovery;
    this.writes = log.writes();
    this.codec = log.codec();
    this.disk = log.disk();
    this.entryMemory = log.entryMemory();
    this.upgrade = upgrade;
    this.replicas = replicas;
    this.registers = registers;
    this.introductions = introductions;
    this.segmentsMax = context.options().snapshots().segmentsMax();
  }

  /// Checks the limits.
  ///
  /// @return whether a group was asked for a snapshot
  boolean run(long now) {
    boolean isSnapshotRequested = entryMemory.run() && limitMemory();
    return limitSegments(now) || isSnapshotRequested;
  }

  /// Asks the groups with most applied entries for snapshots, if these entries take too much
  /// memory.
  private boolean limitMemory() {
    long bytesMax =
        entryMemory.appliedBytesMax(
            replicas.all().stream().mapToLong(Replica::unappliedBytes).sum());
    long appliedBytes = replicas.all().stream().mapToLong(Replica::replaceableBytes).sum();
    if (appliedBytes <= bytesMax) {
      return false;
    }
    List<Replica<?, ?>> largestFirst = new ArrayList<>(replicas.all());
    largestFirst.sort(
        Comparator.<Replica<?, ?>>comparingLong(Replica::replaceableBytes).reversed());
    for (Replica<?, ?> replica : largestFirst) {
      if (appliedBytes <= bytesMax / 2) {
        break;
      }
      appliedBytes -= replica.replaceableBytes();
      replica.shortenLog();
    }
    return true;
  }

  /// Checks the length after each new segment, and whether the disk is full.
  private boolean limitSegments(long now) {
    long segment = port.segment();
    boolean isSnapshotRequested = false;
    if (!disk.isFull()) {
      relieveAt = now;
    } else if (relieveAt - now <= 0) {
      relieveAt = now + RELIEF_AGAIN.toNanos();
      isSnapshotRequested = relieve(segment);
    }
    if (segment == segmentSeen) {
      return isSnapshotRequested;
    }
    segmentSeen = segment;
    boolean isWrittenAgain = !registers.isEmpty() || !recovery.coordinator().isEmpty();
    for (Replica<?, ?> replica : replicas.all()) {
      replica.segmentBegins(segment);
      long max = replica.isBeingFetched() ? (long) WHILE_FETCHED * segmentsMax : segmentsMax;
      if (segment - replica.firstNeededSegment() >= max) {
        if (replica.isSettled()) {
          isWrittenAgain |= writeAgain(replica, segment);
        } else {
          replica.shortenLog();
          isSnapshotRequested = true;
        }
      }
    }
    if (isWrittenAgain && segment - droppedBefore >= segmentsMax) {
      dropUnneededSegments(); // no snapshot will lead to it
    }
    return isSnapshotRequested;
  }

  /// Asks all groups for snapshots because the disk is full. A snapshot is mostly smaller than the
  /// segments that it replaces. While the disk is full the log takes no commands, so nothing else
  /// would make it shorter.
  private boolean relieve(long segment) {
    boolean isSnapshotRequested = false;
    for (Replica<?, ?> replica : replicas.all()) {
      isSnapshotRequested |= replica.freeSpace();
      if (replica.firstNeededSegment() < segment && !replica.isSettled()) {
        replica.shortenLog();
        isSnapshotRequested = true;
      }
    }
    return isSnapshotRequested;
  }

  /// Writes what is left of a replica's log once more, so that it needs no old segment. This must
  /// be one record: after a crash the first of several records might be there alone, and would
  /// replace all entries that had followed it.
  private boolean writeAgain(Replica<?, ?> replica, long segment) {
    List<LogRecord> rest = codec.encodeWhole(replica.group(), replica.retainedLog());
    boolean isShort = rest.isEmpty() || (rest.size() == 1 && port.fits(rest.getFirst()));
    if (isShort) {
      writes.addAll(rest);
      replica.writtenAgain(segment);
    }
    return isShort;
  }

  /// Some replica needs less of the log than before. Records in old segments that are not entries
  /// are written again, and then the segments are deleted.
  void dropUnneededSegments() {
    long needed = Math.min(port.segment(), recovery.firstNeededSegment());
    for (Replica<?, ?> replica : replicas.all()) {
      needed = Math.min(needed, replica.firstNeededSegment());
    }
    if (needed <= droppedBefore) {
      return;
    }
    droppedBefore = needed;
    long before = needed;
    for (Replica<?, ?> replica : replicas.all()) {
      if (!replica.isWaiting()) {
        writes.addAll(codec.encode(replica.group(), replica.checkpoint()));
      }
    }
    registers.recordAgain();
    introductions.recordAgain();
    upgrade.recordAgain();
    writes.addAll(recovery.releases().encode(codec));

    recovery.dropped().forEach(group -> writes.add(codec.encodeDropped(group)));
    recovery
        .incarnations()
        .forEach((peer, incarnation) -> writes.add(codec.encodeIncarnation(peer, incarnation)));
    recovery.addresses().forEach((peer, where) -> writes.add(codec.encodeAddresses(peer, where)));
    writes.addAll(recovery.coordinator().encode(codec));
    writes.whenDurable(() -> port.dropBefore(before));
  }
}
