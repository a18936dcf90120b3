package io.quorate.runtime.node;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.Write;
import io.quorate.runtime.DiskSpace;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.log.DiskState;
import io.quorate.runtime.log.EntryMemory;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.ReplayBudget;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.peer.ClusterUpgrade;
import io.quorate.runtime.peer.KnownPeers;
import io.quorate.runtime.peer.NodeHeartbeats;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.replica.LogRetention;
import io.quorate.runtime.replica.Replica;
import io.quorate.wal.LogRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;

/// Limits the length of a node's log, and what a start has to apply of it. All groups write into
/// one log, so the group that needs the oldest segment decides which segments stay.
///
/// Groups drop the entries in old segments, unless a member is behind and may need them. If no
/// snapshot covers these entries, they take one. A group with a short log is spared that when
/// others have filled the segments: its entries are written once more, at the end. The more of
/// these copies there may be, the more segments the log keeps, so they are a small part of it.
///
/// Owned by the node's thread.
final class LogCompaction {
  /// By this factor a group may need more segments while a member is behind.
  private static final int WHILE_BEHIND = 4;

  /// How often a log that is kept for a member is checked, if no segment begins.
  private static final long RECHECK_NANOS = Duration.ofMinutes(1).toNanos();

  /// How often groups are asked for snapshots while the disk is full. An attempt that finds no room
  /// may make some for the next one.
  private static final Duration RELIEF_AGAIN = Duration.ofMinutes(1);

  /// A longer log costs more to copy than a snapshot, and it is the group's own doing.
  private static final long SHORT_LOG_BYTES = 256 << 10;

  /// Copies take at most one in so many bytes of the log. If they could fill it, they would cause
  /// further copies for ever.
  private static final int COPIES_SHARE = 4;

  /// The copies that are on their way to the disk at one time. Commands wait behind them.
  private static final long COPIED_BYTES_PER_BATCH = 1 << 20;

  private final Writes writes;
  private final RecordCodec codec;
  private final DiskState disk;
  private final EntryMemory entryMemory;
  private final ReplayBudget replay;
  private final NodeContext context;
  private final NodeHeartbeats heartbeats;
  private final KnownPeers knownPeers;
  private final ClusterUpgrade upgrade;
  private final RegisterGroups registers;
  private final Introductions introductions;
  private final Ports.Log port;
  private final RecoveredState recovery;
  private final Replicas replicas;
  private final CommitIndexes commitIndexes;
  private final int segmentsMax;

  /// The replicas that need too old a segment, each with the first one that it may keep.
  private final SequencedMap<Replica<?, ?>, Long> toMove = new LinkedHashMap<>();

  private final Set<NodeId> connected = new HashSet<>();

  /// The members that were away at the last check. They may still be catching up.
  private Set<NodeId> awayAtLastCheck = Set.of();

  /// Whether a log is being read for its copy, or copies are on their way to the disk.
  private boolean areCopiesUnderWay;

  private long copiedBytes;
  private boolean mayDropSegments;

  /// The log's segment when its length was last checked.
  private long segmentSeen;

  private long recheckAt = Long.MAX_VALUE;

  /// When to ask the groups for snapshots next, if the disk is full.
  private long relieveAt;

  /// Segments before this one are deleted, or will be soon.
  private long droppedBefore;

  LogCompaction(
      NodeContext context,
      Ports.Log port,
      RecoveredState recovery,
      NodeLog log,
      Peers peers,
      Replicas replicas,
      RegisterGroups registers,
      Introductions introductions,
      CommitIndexes commitIndexes) {
    this.commitIndexes = commitIndexes;
    this.port = port;
    this.recovery = recovery;
    this.writes = log.writes();
    this.codec = log.codec();
    this.disk = log.disk();
    this.entryMemory = log.entryMemory();
    this.replay = log.replay();
    this.context = context;
    this.knownPeers = peers.knownPeers();
    this.heartbeats = peers.heartbeats();
    this.upgrade = peers.upgrade();
    this.replicas = replicas;
    this.registers = registers;
    this.introductions = introductions;
    this.segmentsMax = context.options().snapshots().segmentsMax();
  }

  void setConnected(NodeId peer, boolean isConnected) {
    var _ = isConnected ? connected.add(peer) : connected.remove(peer);
  }

  /// Checks the limits.
  void run(long now) {
    if (replay.claimCheck()) {
      limitReplay();
      limitIndexes();
    }
    if (!disk.isFull()) {
      relieveAt = now;
    } else if (relieveAt - now <= 0) {
      relieveAt = now + RELIEF_AGAIN.toNanos();
      relieve();
    }
    if (port.segment() != segmentSeen || now >= recheckAt) {
      recheckAt = Long.MAX_VALUE;
      segmentSeen = port.segment();
      limitSegments(segmentSeen);
    }
    while (!toMove.isEmpty() && !areCopiesUnderWay) {
      Map.Entry<Replica<?, ?>, Long> next = toMove.pollFirstEntry();
      moveOn(next.getKey(), next.getValue());
    }
    if (mayDropSegments) {
      mayDropSegments = false;
      dropUnneededSegments();
    }
  }

  /// Asks the groups with most entries to replay for snapshots, so that each snapshot covers much.
  private void limitReplay() {
    if (!replay.isExceeded()) {
      return;
    }
    long bytes = replicas.all().stream().mapToLong(Replica::replayBytes).sum();
    List<Replica<?, ?>> largestFirst = new ArrayList<>(replicas.all());
    largestFirst.sort(Comparator.<Replica<?, ?>>comparingLong(Replica::replayBytes).reversed());
    for (Replica<?, ?> replica : largestFirst) {
      if (replay.needsSnapshot(bytes, replica.replayBytes(), replica.snapshotBytes())) {
        bytes -= replica.replayBytes();
        replica.shortenReplay();
      }
    }
  }

  private void limitIndexes() {
    if (entryMemory.areIndexesTooLarge()) {
      List<LogRetention> logs = replicas.all().stream().map(Replica::retention).toList();
      double mean = logs.stream().mapToLong(LogRetention::indexMemory).average().orElse(0);
      logs.stream().filter(log -> log.indexMemory() >= mean).forEach(LogRetention::shortenIndex);
    }
  }

  /// Checks the length after each new segment.
  private void limitSegments(long segment) {
    long shortLogBytes =
        replicas.all().stream().filter(this::mayCopy).mapToLong(Replica::replayBytes).sum();
    long limit = segmentsMax + COPIES_SHARE * shortLogBytes / port.segmentBytes();
    boolean hasSpace = hasSpareSpace();
    for (Replica<?, ?> replica : replicas.all()) {
      replica.retention().segmentBegins(segment);
      long age = segment - replica.firstNeededSegment();
      if (age >= segmentsMax) {
        boolean isNeeded =
            replica.isBeingFetched()
                || (hasSpace && hasMemberBehind(replica, segment - segmentsMax + 1));
        if (isNeeded) {
          recheckAt = context.now() + RECHECK_NANOS;
        }
        long kept = isNeeded ? WHILE_BEHIND * (long) segmentsMax : segmentsMax;
        replica.retention().dropCoveredBefore(segment - kept + 1);
        long max = Math.max(limit, kept);
        if (age >= max) {
          writes.whenDurable(
              () -> toMove.merge(replica, segment - max + 1, Math::max)); // after that drop
          context.wakeUp();
        }
      }
    }
    awayAtLastCheck =
        knownPeers.members().stream().filter(this::isAway).collect(Collectors.toSet());
    boolean hasOtherRecords = !registers.isEmpty() || !recovery.coordinator().isEmpty();
    if (hasOtherRecords && segment - droppedBefore >= segmentsMax) {
      dropUnneededSegments(); // no snapshot will lead to it
    }
  }

  /// Entries for absent members never make the disk's space low.
  private boolean hasSpareSpace() {
    DiskSpace space = port.space();
    long dataBytes = replicas.all().stream().mapToLong(Replica::storedBytes).sum();
    return !disk.isFull()
        && space.roomBytes() - 2 * port.segmentBytes() >= space.watermarkBytes(dataBytes);
  }

  /// A follower does not know what the others lack, but it may lead when an absent member returns.
  private boolean hasMemberBehind(Replica<?, ?> replica, long segment) {
    return replica.members().stream()
        .anyMatch(member ->
            isAway(member)
                || awayAtLastCheck.contains(member)
                || replica.retention().isBehind(member, segment));
  }

  /// Whether the log keeps entries for a member that is away.
  boolean awaitsMember() {
    return knownPeers.members().stream().anyMatch(this::isAway) && hasSpareSpace();
  }

  /// Followers exchange no heartbeats, so they would not notice the end of a silence.
  private boolean isAway(NodeId member) {
    return (heartbeats.isWatched(member) && heartbeats.isSilent(member))
        || (!member.equals(context.self())
            && !connected.contains(member)
            && !heartbeats.wasHeardLately(member, context.now()));
  }

  /// Makes the groups leave the segments before this durable one, except for those that a member is
  /// fetching. To be repeated until the segments are deleted.
  ///
  /// @param awaitsFollowers whether to skip groups in which a voter would have to fetch a snapshot
  void vacateBefore(long segment, boolean awaitsFollowers) {
    for (Replica<?, ?> replica : replicas.all()) {
      replica.retention().segmentBegins(segment);
      boolean waits = awaitsFollowers && !mayCopy(replica) && replica.leadsLaggingVoter();
      if (replica.firstNeededSegment() < segment && !replica.isBeingFetched() && !waits) {
        toMove.merge(replica, segment, Math::max);
      }
    }
    if (droppedBefore >= segment) {
      writes.whenDurable(() -> port.dropBefore(segment)); // a deletion may have found no room
    }
    dropUnneededSegments();
  }

  /// A log without a snapshot begins with the founding of its group, which cannot be repeated. A
  /// full disk has room only for the copy of what no snapshot can replace. Without its commit
  /// index, a copy would not tell which entries were applied.
  private boolean mayCopy(Replica<?, ?> replica) {
    long bytesMax = Math.min(SHORT_LOG_BYTES, port.segmentBytes() / COPIES_SHARE);
    return replica.isSettled()
        || (replica.hasSnapshot()
            && replica.retention().bytes() <= bytesMax
            && !disk.isFull()
            && commitIndexes.isStoredFor(replica));
  }

  /// Asks all groups for snapshots because the disk is full. A snapshot is mostly smaller than the
  /// segments that it replaces. While the disk is full the log takes no commands, so nothing else
  /// would make it shorter.
  private void relieve() {
    for (Replica<?, ?> replica : replicas.all()) {
      replica.freeSpace();
      if (replica.firstNeededSegment() < port.segment() && !replica.isSettled()) {
        replica.shortenLog();
      }
    }
  }

  /// Makes a replica leave the segments before this one, by a copy of its log or by a snapshot.
  private void moveOn(Replica<?, ?> replica, long segment) {
    if (!replica.isHosted() || replica.firstNeededSegment() >= segment) {
      return;
    }
    if (!mayCopy(replica)) {
      replica.retention().dropBefore(segment);
      return;
    }
    areCopiesUnderWay = true;
    replica.readLog(log -> {
      areCopiesUnderWay = false;
      if (log.isPresent() && mayCopy(replica) && writeAgain(replica, log.get())) {
        copied(replica.retention().bytes());
      } else if (replica.isHosted()) {
        replica.retention().dropBefore(segment);
      }
    });
  }

  /// A replica needs less of the log. Thousands may in one run, which looks at the segments once.
  void logShortened() {
    mayDropSegments = true;
  }

  private void copied(long bytes) {
    logShortened();
    copiedBytes += bytes;
    if (copiedBytes >= COPIED_BYTES_PER_BATCH && writes.hasBatch()) {
      copiedBytes = 0;
      areCopiesUnderWay = true;
      writes.whenDurable(() -> areCopiesUnderWay = false);
    }
  }

  /// Writes what is left of a replica's log once more, so that it needs no old segment. This must
  /// be one record: after a crash the first of several records might be there alone, and would
  /// replace all entries that had followed it.
  private boolean writeAgain(Replica<?, ?> replica, Write log) {
    List<LogRecord> rest = codec.encodeWhole(replica.group(), log);
    boolean isShort = rest.isEmpty() || (rest.size() == 1 && port.fits(rest.getFirst()));
    if (isShort) {
      replica.writeAgain(log, rest, port.segment());
      if (!replica.isSettled()) {
        commitIndexes.writtenAgain(replica);
      }
    }
    return isShort;
  }

  /// Some replica needs less of the log than before. Records in old segments that are not entries
  /// are written again, and then the segments are deleted.
  void dropUnneededSegments() {
    long needed = Math.min(port.segment(), recovery.firstNeededSegment());
    for (Replica<?, ?> replica : replicas.all()) {
      if (needed <= droppedBefore) {
        break;
      }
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
