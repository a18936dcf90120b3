package io.quorate.runtime.recovery;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.HardState;
import io.quorate.protocol.raft.RaftWrite;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.wal.Disk;
import io.quorate.wal.LogRecord;
import io.quorate.wal.Wal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// What is left of a damaged log, for a node that nobody can help: of each group the entries after
/// its newest intact snapshot, up to the first one that is lost.
///
/// An entry follows another one if it has the next index and the same term, or begins its term. If
/// a record is lost with which a later leader has replaced some entries, its next ones do not
/// follow those.
final class SalvagedLog {
  private static final class Group {
    final SnapshotHead head;
    HardState state = HardState.INITIAL;
    final List<Entry> entries = new ArrayList<>();

    Group(SnapshotHead head) {
      this.head = head;
    }

    void add(List<Entry> added) {
      long kept = Math.max(0, added.getFirst().index() - head.index() - 1);
      if (kept < entries.size()) {
        entries.subList((int) kept, entries.size()).clear();
      }
      for (Entry entry : added) {
        if (follows(entry)) {
          entries.add(entry);
        }
      }
    }

    /// The log continues a snapshot. The entries that led to it may be of use if it is damaged.
    void goOnFrom(SnapshotHead snapshot) {
      if (entries.isEmpty() || !entries.getLast().id().equals(EntryId.endOf(snapshot))) {
        entries.clear();
      }
    }

    private boolean follows(Entry entry) {
      long index = entries.isEmpty() ? head.index() : entries.getLast().index();
      long term = entries.isEmpty() ? head.epoch() : entries.getLast().term();
      return entry.index() == index + 1 && (entry.term() == term || beginsTerm(entry));
    }

    /// A leader begins with such an entry, and so does [RaftGroupLog#asOnlyMember].
    private static boolean beginsTerm(Entry entry) {
      return entry.content() instanceof Content.NoOp
          || (entry.content() instanceof Content.Membership(var id, _)
              && id.equals(RequestId.NONE));
    }
  }

  private final Map<Long, Group> groups = new TreeMap<>();

  /// Begins a group whose first record is lost. Its members are in its entries, or do not matter.
  private final SnapshotHead beginning;

  private final RecoveredState snapshots;

  /// Whether there is something that is of no use without the lost records.
  private boolean needsAll;

  private SalvagedLog(NodeId self, RecoveredState snapshots) {
    this.snapshots = snapshots;
    beginning = new SnapshotHead(0, 0, Configuration.of(List.of(self)));
    for (long group : snapshots.groups()) {
      groups.put(group, new Group(snapshots.snapshot(group).orElseThrow()));
    }
  }

  /// Returns the records of a new log; nothing if what is left is of no use.
  ///
  /// @param snapshots the newest intact ones
  static Optional<List<LogRecord>> records(Disk disk, Damage damage, RecoveredState snapshots) {
    SalvagedLog log = new SalvagedLog(new NodeId(damage.identity().nodeId()), snapshots);
    Wal.salvage(
        disk,
        (_, type, group, content) ->
            log.add(RecordCodec.decode(new LogRecord(type, group, content))));
    SalvagedMetadata metadata = SalvagedMetadata.of(disk);
    log.groups.keySet().removeIf(metadata.releases()::isAbsent);
    boolean hasAll =
        damage.damagedSnapshots().stream()
            .allMatch(damaged -> log.groups.containsKey(damaged.stored().group()));
    return hasAll && !log.needsAll && !log.groups.isEmpty()
        ? Optional.of(log.encode(new RecordCodec(), metadata))
        : Optional.empty();
  }

  private List<LogRecord> encode(RecordCodec codec, SalvagedMetadata metadata) {
    List<LogRecord> records = new ArrayList<>();
    metadata.dropped().forEach(group -> records.add(codec.encodeDropped(group)));
    records.addAll(metadata.releases().encode(codec));
    metadata
        .incarnations()
        .forEach((peer, each) -> records.add(codec.encodeIncarnation(peer, each)));
    records.add(codec.encode(metadata.lineage()));
    records.addAll(codec.encode(metadata.version()));
    metadata.addresses().forEach((peer, each) -> records.add(codec.encodeAddresses(peer, each)));
    records.addAll(metadata.coordinator().encode(codec));
    groups.forEach((group, found) -> {
      records.add(codec.encodeBase(group, found.head));
      records.addAll(
          codec.encode(
              group, new RaftWrite(Optional.of(found.state), Optional.empty(), found.entries)));
    });
    return records;
  }

  private void add(NodeRecord record) {
    switch (record) {
      case NodeRecord.RaftBase(var group, var head) -> {
        if (head.index() == 0) {
          groups.putIfAbsent(group, new Group(head));
        }
        Optional.ofNullable(groups.get(group)).ifPresent(found -> found.goOnFrom(head));
      }
      case NodeRecord.RaftHardState(var group, var state) ->
          Optional.ofNullable(groups.get(group)).ifPresent(found -> found.state = state);
      case NodeRecord.RaftEntries(var group, var entries) -> {
        if (entries.getFirst().index() == 1) {
          groups.putIfAbsent(group, new Group(beginning));
        }
        Optional.ofNullable(groups.get(group)).ifPresent(found -> found.add(entries));
      }
      case NodeRecord.RaftCommit _ -> {} // it may refer to lost entries
      case NodeRecord.GroupDropped(var group) -> groups.remove(group);
      case NodeRecord.GroupReleased(var group, _, var hasReturned) -> {
        if (!hasReturned) {
          groups.compute(group, (_, _) -> snapshots.snapshot(group).map(Group::new).orElse(null));
        }
      }
      case NodeRecord.MultiPaxos _, NodeRecord.RegistersCreated _, NodeRecord.Register _ ->
          needsAll = true;
      case NodeRecord.OwnLineage _,
          NodeRecord.Version _,
          NodeRecord.Marks _,
          NodeRecord.PeerIncarnation _,
          NodeRecord.PeerAddresses _,
          NodeRecord.TransactionCommitted _,
          NodeRecord.TransactionEnded _,
          NodeRecord.CommitsComplete _ -> {} // see SalvagedMetadata
    }
  }
}
