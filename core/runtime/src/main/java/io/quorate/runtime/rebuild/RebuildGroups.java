package io.quorate.runtime.rebuild;

import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.Event.ChangeRefused.Reason;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.PeerMessage.DiskRebuildResponse;
import io.quorate.runtime.codec.PeerMessage.NotMember;
import io.quorate.runtime.codec.PeerMessage.RejoinResponse;
import io.quorate.runtime.codec.PeerMessage.ReplicaSummary;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.recovery.Damage;
import io.quorate.runtime.recovery.LoggedMembers;
import io.quorate.runtime.recovery.RebuildGuide;
import io.quorate.runtime.recovery.ReleaseRecords;
import io.quorate.runtime.recovery.SalvagedMetadata;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.LogRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The groups of a node that rebuilds its disk, and what is still missing to take part in each.
///
/// If the log is damaged, these are all groups that peers host. First the group has to let the node
/// rejoin, and so decides how far the snapshot has to reach; then the node needs that snapshot. If
/// the log is intact, only the damaged snapshots have to be replaced.
final class RebuildGroups {
  /// What is needed to rejoin a group.
  ///
  /// @param engine of the group, as a peer says; matters only if the log is damaged
  /// @param epoch the highest that a member was in; matters only if the log is damaged
  /// @param atLeast how far the snapshot has to reach; empty until the group has let this node
  ///   rejoin
  private record Need(EngineName engine, Engine.Epoch epoch, OptionalLong atLeast) {
    Need inEpochOf(Need other) {
      return inEpoch(other.epoch);
    }

    Need inEpoch(Engine.Epoch other) {
      return epoch.compareTo(other) < 0 ? new Need(engine, other, atLeast) : this;
    }

    Need reaching(long index) {
      return atLeast.isPresent() ? this : new Need(engine, epoch, OptionalLong.of(index));
    }
  }

  /// A snapshot that has to be fetched.
  ///
  /// @param atLeast the lowest index that is sufficient
  record MissingSnapshot(long group, long atLeast) {}

  private final boolean logIsDamaged;
  private final Map<Long, Need> needs = new TreeMap<>();

  /// Whether `needs` has all groups.
  private boolean known;

  /// Why leaders do not let this node rejoin, by group.
  private final Map<Long, Reason> objections = new TreeMap<>();

  private final Map<Long, String> names = new TreeMap<>();

  /// The groups of which the damaged disk still holds something, or should.
  private final Set<Long> onDisk = new TreeSet<>();

  /// The groups that this node has dropped, or that all members have dropped meanwhile.
  private final Set<Long> dropped;

  /// What the new log says of released replicas.
  private final ReleaseRecords releases;

  /// The groups that have decided without this node that it is no member.
  private final Set<Long> foreign = new TreeSet<>();

  /// The intact snapshots on the disk, by group.
  private final Map<Long, SnapshotHead> snapshots;

  /// What an intact log says of the groups with damaged snapshots.
  private final Map<Long, LoggedMembers> members = new TreeMap<>();

  /// @param engine the node's own
  RebuildGroups(Damage damage, SalvagedMetadata salvaged, EngineName engine) {
    this.logIsDamaged = damage.log().isPresent();
    this.dropped = new TreeSet<>(salvaged.dropped());
    this.releases = salvaged.releases();
    this.snapshots = new TreeMap<>(damage.intactSnapshots());
    if (logIsDamaged) {
      onDisk.addAll(salvaged.groups());
      onDisk.addAll(snapshots.keySet());
      onDisk.removeIf(releases::isAbsent);
      snapshots.keySet().removeIf(releases::isAbsent);
    } else {
      known = true;
      for (Damage.DamagedSnapshot each : damage.damagedSnapshots()) {
        members.put(each.stored().group(), each.members());
        needs.put(
            each.stored().group(),
            new Need(engine, new Engine.Epoch(0), OptionalLong.of(each.baseIndex())));
      }
    }
  }

  /// Takes over what the answers of all members say: which groups are needed if the log is damaged,
  /// and which are not. If some peers have dropped a group and none hosts it any more, it was
  /// dropped while this node was down, and no peer could send a snapshot of it.
  void listed(Collection<DiskRebuildResponse> answers) {
    Map<Long, Need> found = new TreeMap<>();
    Set<Long> left = new TreeSet<>();
    for (DiskRebuildResponse answer : answers) {
      left.addAll(answer.dropped());
      for (ReplicaSummary each : answer.replicas()) {
        Need mine = new Need(each.engine(), each.epoch(), OptionalLong.empty());
        found.merge(each.group(), mine, Need::inEpochOf);
      }
    }
    left.removeAll(found.keySet());
    dropped.addAll(left);
    if (logIsDamaged) {
      found.forEach((group, need) -> needs.merge(group, need, Need::inEpochOf));
      known = true;
    }
    needs.keySet().removeAll(dropped);
    needs.keySet().removeAll(foreign);
    needs.keySet().forEach(releases::remove);
    dropped.forEach(releases::remove);
  }

  /// A leader has let this node rejoin, or objects because the group cannot decide without this
  /// node.
  void rejoined(RejoinResponse answer) {
    if (answer.objection().isPresent()) {
      objections.put(answer.group(), answer.objection().get());
    } else {
      needs.computeIfPresent(answer.group(), (_, need) -> need.reaching(answer.index()));
    }
  }

  /// A group has committed members without this node. The node may have been one, so the new log
  /// says that it has released a replica. If it cannot, the node rejoins with a snapshot.
  void excluded(NotMember answer, ClusterVersion version) {
    long group = answer.group();
    ForgottenLog log = answer.forgotten();
    Need need = needs.get(group);
    if (need == null || need.atLeast.isPresent()) {
      return;
    }
    if (!ReleaseRecords.areAllowedAt(version)) {
      needs.put(group, need.reaching(log.lastIndex()));
      return;
    }
    long nextEpoch = Math.max(log.nextEpoch(), need.epoch.number() + 1);
    releases.add(
        new NodeRecord.GroupReleased(
            group, new ForgottenLog(nextEpoch, log.lastTerm(), log.lastIndex()), false));
    needs.remove(group);
    onDisk.remove(group);
    foreign.add(group);
  }

  /// Whether a peer's snapshot may replace a damaged one. That of a removed member may have a value
  /// which the others have given up since. May be called by any thread.
  boolean accepts(long group, NodeId source, SnapshotHead head) {
    LoggedMembers logged = members.get(group);
    return logged == null || logged.isMember(source, head);
  }

  /// A snapshot is durable. The entries that it covers were committed in this epoch or before. The
  /// leader of an earlier epoch may not know them, and must get no acknowledgement from this node.
  void fetched(long group, SnapshotHead head, Optional<Engine.Epoch> committedIn) {
    snapshots.put(group, head);
    committedIn.ifPresent(epoch -> needs.computeIfPresent(group, (_, need) -> need.inEpoch(epoch)));
  }

  void addListing(RebuildGuide.Listing listing) {
    names.putAll(listing.names());
    if (logIsDamaged) {
      onDisk.addAll(listing.heldGroups());
      onDisk.removeAll(foreign);
    }
  }

  /// As in `1000 (keyspace orders)`.
  String nameOf(long group) {
    return names.containsKey(group)
        ? "%d (%s)".formatted(group, names.get(group))
        : Long.toString(group);
  }

  // ---- what is missing

  /// Whether it is known which groups there are.
  boolean areKnown() {
    return known;
  }

  /// The groups that are on the damaged disk, but in no answer of a peer.
  Set<Long> unknownToPeers() {
    Set<Long> unknown = new TreeSet<>(onDisk);
    unknown.removeAll(needs.keySet());
    unknown.removeAll(dropped);
    return unknown;
  }

  /// The groups that have not let this node rejoin yet.
  List<Long> toRejoin() {
    return needs.entrySet().stream()
        .filter(each -> each.getValue().atLeast.isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Whether all members have answered, and all groups have let this node rejoin.
  boolean haveAllLetRejoin() {
    return known && toRejoin().isEmpty();
  }

  /// Why leaders of the groups [#toRejoin] object, as far as they have said so.
  Map<Long, Reason> objections() {
    Map<Long, Reason> current = new TreeMap<>(objections);
    current.keySet().retainAll(toRejoin());
    return current;
  }

  /// The first snapshot that is needed and not on the disk.
  Optional<MissingSnapshot> missingSnapshot() {
    return needs.entrySet().stream()
        .filter(each -> each.getValue().atLeast.isPresent())
        .map(each -> new MissingSnapshot(each.getKey(), each.getValue().atLeast.getAsLong()))
        .filter(this::isMissing)
        .findFirst();
  }

  private boolean isMissing(MissingSnapshot needed) {
    return Optional.ofNullable(snapshots.get(needed.group))
        .filter(head -> head.index() >= needed.atLeast)
        .isEmpty();
  }

  /// Whether nothing is missing.
  boolean areComplete() {
    return haveAllLetRejoin() && unknownToPeers().isEmpty() && missingSnapshot().isEmpty();
  }

  // ---- the log

  boolean hasDropped(long group) {
    return dropped.contains(group);
  }

  List<LogRecord> encodeDropped(RecordCodec codec) {
    return dropped.stream().map(codec::encodeDropped).toList();
  }

  /// With these records the log of each group continues after its snapshot. To be called when the
  /// groups [are complete][#areComplete].
  List<LogRecord> encode(RecordCodec codec, NodeId self) {
    List<LogRecord> records = new ArrayList<>(releases.encode(codec));
    needs.forEach((group, need) -> {
      SnapshotHead head = Optional.ofNullable(snapshots.get(group)).orElseThrow();
      records.addAll(EngineKind.of(need.engine).rebuilt(codec, group, self, need.epoch, head));
    });
    return records;
  }
}
