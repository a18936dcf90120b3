package io.quorate.runtime.recovery;

import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.codec.Lineage.Standing;
import io.quorate.runtime.recovery.Damage.DamagedSnapshot;
import io.quorate.wal.DamagedLogException;
import io.quorate.wal.Disk;
import io.quorate.wal.Identity;
import io.quorate.wal.LogRecord;
import io.quorate.wal.OpenedLog;
import io.quorate.wal.RecordVisitor;
import io.quorate.wal.Wal;
import io.quorate.wal.WalOptions;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/// What a node finds on its disk when it starts.
///
/// If something durable is missing from the log or a snapshot, a node that started with it would
/// have lost entries that it had acknowledged, or could vote twice. So the whole disk is checked
/// first. For this reason snapshots are read twice at a start: here, and then by their state
/// machines.
///
/// If a snapshot is missing, the beginning of the log is missing, and it is not known how far the
/// snapshot reached. So the log counts as damaged.
///
/// If there are snapshots and no log at all, the node's votes and its identity are lost. Such a
/// disk cannot be opened.
public sealed interface Storage {
  /// Everything durable is there, or this is the node's first start.
  ///
  /// @param cut an incomplete tail that was removed
  record Intact(
      SnapshotStore snapshots,
      RecoveredState recovery,
      Wal wal,
      Optional<OpenedLog.TruncatedTail> cut)
      implements Storage {}

  /// Something durable is missing or altered. The disk was closed, and has to be rebuilt
  /// (`io.quorate.runtime.rebuild`).
  record Damaged(Damage damage) implements Storage {}

  /// The same for a node that is about to start. An older copy of the directory lacks records that
  /// were durable, so it counts as a damaged log.
  ///
  /// @throws LineageException if the cluster was recovered without this node
  default Storage forStart(Disk disk, WriteFilter filter) {
    if (!(this instanceof Intact intact) || intact.recovery.lineage().standing() == Standing.GOOD) {
      return this;
    }
    intact.wal.close();
    if (intact.recovery.lineage().standing() == Standing.SUPERSEDED) {
      throw LineageException.superseded();
    }
    Map<Long, SnapshotHead> snapshots = new TreeMap<>();
    for (long group : intact.recovery.groups()) {
      intact.recovery.snapshot(group).ifPresent(head -> snapshots.put(group, head));
    }
    DamagedLogException why =
        new DamagedLogException(disk.path(""), 0, "it is an older copy of the directory");
    Identity identity = intact.wal.identity();
    Inventory copy = intact.recovery.inventory(identity, filter, Inventory.WRITES_SENT);
    return new Damaged(
        new Damage(identity, Optional.of(why), List.of(), snapshots, Optional.of(copy)));
  }

  /// Reads a disk. If it is intact, the log owns it from now on.
  ///
  /// @param store of the same disk
  /// @param identity of the node; its incarnation is used if the log has to be created
  /// @param replayed gets each record of the log
  /// @throws IOException if a snapshot cannot be read
  /// @throws DamagedLogException if there are snapshots, but no log
  /// @throws RuntimeException if the log is another node's, or cannot be read
  static Storage open(
      Disk disk,
      SnapshotStore store,
      Identity identity,
      WalOptions options,
      Consumer<LogRecord> replayed)
      throws IOException {
    return open(disk, store, identity, options, SnapshotOptions.DEFAULT.keptBytes(), replayed);
  }

  /// As [#open(Disk, SnapshotStore, Identity, WalOptions, Consumer)].
  ///
  /// @param heldBytes how many bytes of the entries that a snapshot covers stay in memory
  static Storage open(
      Disk disk,
      SnapshotStore store,
      Identity identity,
      WalOptions options,
      long heldBytes,
      Consumer<LogRecord> replayed)
      throws IOException {
    if (!Wal.exists(disk) && !store.newest().isEmpty()) {
      throw new DamagedLogException(disk.path(""), 0, "there are snapshots, but no log");
    }
    Map<Long, SnapshotHead> sound = new TreeMap<>();
    List<DamagedSnapshot> damaged = new ArrayList<>();
    for (Snapshot snapshot : store.newest()) {
      try {
        verify(store, snapshot);
        SnapshotHead head = RecoveredState.facts(store, snapshot).head();
        sound.put(snapshot.group(), head);
        if (SnapshotContent.needsCopy(snapshot, head)) {
          store.renewCopy(snapshot);
        }
      } catch (DamagedSnapshotException e) {
        damaged.add(new DamagedSnapshot(snapshot, e, snapshot.index(), LoggedMembers.NONE));
      }
    }
    if (!damaged.isEmpty()) {
      forgetDropped(disk, store, damaged);
    }
    Identity found = Wal.identity(disk).orElse(identity);
    try {
      if (damaged.isEmpty()) {
        RecoveredState recovery = RecoveredState.from(store, heldBytes);
        FormerEntries former = new FormerEntries(disk, Runtime.getRuntime().maxMemory() / 4);
        RecordVisitor replay =
            (location, type, group, content) -> {
              LogRecord record = new LogRecord(type, group, content);
              if (sound.containsKey(group) || !former.contains(location, record)) {
                recovery.replay(location, record);
              }
              replayed.accept(record);
            };
        OpenedLog opened = openLog(disk, identity, options, replay);
        SortedSet<Long> lacking = recovery.withoutSnapshot();
        if (!lacking.isEmpty()) {
          opened.wal().close();
          throw new DamagedLogException(
              disk.path(""),
              0,
              "the log of the groups %s continues snapshots that are missing".formatted(lacking));
        }
        for (Snapshot snapshot : recovery.forgetGroupsWithoutRecords()) {
          store.delete(snapshot);
        }
        store.deleteUnneededFiles();
        return new Intact(store, recovery, opened.wal(), opened.cut());
      }
      List<DamagedSnapshot> replaceable =
          withBaseIndexes(
              damaged,
              heldBytes,
              records -> openLog(disk, identity, options, records).wal().close());
      return new Damaged(new Damage(found, Optional.empty(), replaceable, sound, Optional.empty()));
    } catch (DamagedLogException e) {
      return new Damaged(new Damage(found, Optional.of(e), damaged, sound, Optional.empty()));
    }
  }

  /// @param log passes all records to a visitor
  private static List<DamagedSnapshot> withBaseIndexes(
      List<DamagedSnapshot> damaged, long keptBytes, Consumer<RecordVisitor> log) {
    List<Snapshot> stored = damaged.stream().map(DamagedSnapshot::stored).toList();
    Set<Long> groups = stored.stream().map(Snapshot::group).collect(Collectors.toSet());
    RecoveredState recovery = RecoveredState.ofDamaged(stored, keptBytes);
    log.accept((location, type, group, content) -> {
      if (groups.contains(group)) {
        recovery.replay(location, new LogRecord(type, group, content));
      }
    });
    return damaged.stream()
        .map(each ->
            new DamagedSnapshot(
                each.stored(),
                each.why(),
                recovery.baseIndex(each.stored().group()),
                recovery.lastMembers(each.stored().group())))
        .toList();
  }

  /// Checks a snapshot. An intact copy takes the place of a damaged one.
  static void verify(SnapshotStore store, Snapshot snapshot) throws IOException {
    try {
      store.verify(snapshot);
    } catch (DamagedSnapshotException e) {
      if (!store.restoreCopy(snapshot)) {
        throw e;
      }
      LoggerFactory.getLogger(Storage.class)
          .warn("{}. An intact copy has taken its place", e.getMessage());
    }
  }

  /// Ignores damaged snapshots of groups that this node has dropped or released.
  private static void forgetDropped(Disk disk, SnapshotStore store, List<DamagedSnapshot> damaged)
      throws IOException {
    SalvagedMetadata metadata = SalvagedMetadata.of(disk);
    SortedSet<Long> dropped = metadata.dropped();
    for (DamagedSnapshot each : List.copyOf(damaged)) {
      if (dropped.contains(each.stored().group())) {
        damaged.remove(each);
        store.delete(each.stored());
      } else if (metadata.releases().isAbsent(each.stored().group())) {
        damaged.remove(each);
        var _ = store.deleteGroup(each.stored().group());
      }
    }
  }

  private static OpenedLog openLog(
      Disk disk, Identity identity, WalOptions options, RecordVisitor visitor) {
    return Wal.exists(disk)
        ? Wal.open(disk, options, identity.clusterId(), identity.nodeId(), visitor)
        : new OpenedLog(Wal.create(disk, identity, options), Optional.empty());
  }
}
