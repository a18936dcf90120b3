package io.quorate.runtime.recovery;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.RequestId;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.Lineage;
import io.quorate.runtime.codec.MalformedException;
import io.quorate.wal.DamagedLogException;
import io.quorate.wal.Disk;
import io.quorate.wal.Identity;
import io.quorate.wal.LogRecord;
import io.quorate.wal.ReadOnlyDirectory;
import io.quorate.wal.RecordVisitor;
import io.quorate.wal.Wal;
import io.quorate.wal.WalOptions;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;

/// The groups on the disk of a stopped node, which stays exactly as it is. Unlike a [StoppedNode],
/// it judges each group alone: a damaged snapshot of one group does not affect the others.
public final class ReadOnlyNode implements Closeable {
  /// Creates no spare segment.
  private static final WalOptions OPTIONS = new WalOptions(_ -> {});

  private final ReadOnlyDirectory directory;
  private final Identity identity;
  private final SnapshotStore store;
  private final Map<Long, RecoveredState.Group> groups = new TreeMap<>();

  /// The newest snapshot of a group, if that is damaged.
  private final Map<Long, DamagedSnapshot> damagedSnapshots = new TreeMap<>();

  private final SortedSet<Long> withoutSnapshot;
  private final Lineage.Standing standing;
  private Optional<DamagedLogException> damagedLog = Optional.empty();

  private record DamagedSnapshot(long index, String why) {}

  private ReadOnlyNode(Path path, ReadOnlyDirectory directory) throws IOException {
    this.directory = directory;
    this.identity =
        Wal.identity(directory.disk())
            .orElseThrow(() -> new IOException(path + " holds no log of a node"));
    this.store = SnapshotStore.open(directory.disk());
    RecoveredState recovery = readLog(directory.disk(), newestIntactSnapshots());
    this.standing = recovery.lineage().standing();
    this.withoutSnapshot = recovery.withoutSnapshot();
    var _ = recovery.forgetGroupsWithoutRecords();
    for (long group : recovery.groups()) {
      if (!withoutSnapshot.contains(group)) {
        groups.put(group, recovery.group(group).orElseThrow());
      }
    }
    damagedSnapshots.keySet().removeIf(group -> recovery.releases().isAbsent(group));
  }

  /// @param scratch an existing directory for temporary files
  /// @throws IOException if the directory cannot be read, or holds no log
  /// @throws io.quorate.wal.DirectoryInUseException if a node runs there
  public static ReadOnlyNode open(Path path, Path scratch) throws IOException {
    ReadOnlyDirectory directory = ReadOnlyDirectory.open(path, scratch);
    try {
      NewNode.requireFinished(path);
      return new ReadOnlyNode(path, directory);
    } catch (IllegalStateException | MalformedException e) { // such as the log of a later release
      directory.close();
      throw new IOException("cannot read %s: %s".formatted(path, e.getMessage()), e);
    } catch (IOException | RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  private List<Snapshot> newestIntactSnapshots() throws IOException {
    Map<Long, Snapshot> newest = new TreeMap<>();
    for (Snapshot snapshot : store.list()) { // in the order of their indexes
      try {
        Storage.verify(store, snapshot);
        newest.put(snapshot.group(), snapshot);
        damagedSnapshots.remove(snapshot.group());
      } catch (DamagedSnapshotException e) {
        damagedSnapshots.put(
            snapshot.group(),
            new DamagedSnapshot(snapshot.index(), String.valueOf(e.getMessage())));
      }
    }
    return List.copyOf(newest.values());
  }

  /// Of a damaged log it takes what [SalvagedLog] finds, or else the records before the damage.
  private RecoveredState readLog(Disk disk, List<Snapshot> snapshots) throws IOException {
    RecoveredState read = RecoveredState.of(store, snapshots, 0);
    RecordVisitor visitor =
        (location, type, group, content) ->
            read.replay(location, new LogRecord(type, group, content));
    try {
      Wal.open(disk, OPTIONS, identity.clusterId(), identity.nodeId(), visitor).wal().close();
      return read;
    } catch (DamagedLogException e) {
      damagedLog = Optional.of(e);
      RecoveredState salvaged = RecoveredState.of(store, snapshots, 0);
      Damage damage = new Damage(identity, damagedLog, List.of(), Map.of(), Optional.empty());
      Optional<List<LogRecord>> left = SalvagedLog.records(disk, damage, salvaged);
      left.ifPresent(records -> records.forEach(record -> salvaged.replay(1, record)));
      return left.isPresent() ? salvaged : read;
    }
  }

  public Identity identity() {
    return identity;
  }

  /// Whether the node has found that its disk is an older copy.
  public boolean isOlderCopy() {
    return standing == Lineage.Standing.ROLLED_BACK;
  }

  /// Whether the node has found that its cluster was recovered without it.
  public boolean isSuperseded() {
    return standing == Lineage.Standing.SUPERSEDED;
  }

  /// How far the log of a group reaches. Empty if the group is not here, or nothing of it is
  /// usable.
  public Optional<GroupExtent> extent(long group) {
    return Optional.ofNullable(groups.get(group)).map(found -> found.log().extent());
  }

  /// Why entries of the group may be missing that the node had. A damaged snapshot is harmless if
  /// the log still has its entries.
  public Optional<String> damage(long group) {
    DamagedSnapshot snapshot = damagedSnapshots.get(group);
    long lastIndex = extent(group).map(GroupExtent::lastIndex).orElse(-1L);
    if (snapshot != null && lastIndex < snapshot.index()) {
      return Optional.of(snapshot.why());
    }
    if (damagedLog.isEmpty() && withoutSnapshot.contains(group)) {
      return Optional.of(
          "the snapshot %s is missing"
              .formatted(directory.disk().path("%016x-*.snapshot".formatted(group))));
    }
    return damagedLog.map(DamagedLogException::damage);
  }

  /// Brings a new state machine to the state after all entries in the log of its group, whether
  /// they are known to be decided or not. The state is usable until this node is closed.
  ///
  /// @param group one with an [#extent]
  /// @param commands to apply after the entries
  /// @throws IOException if the snapshot cannot be read
  public void replay(long group, StateMachine<?> stateMachine, List<Bytes> commands)
      throws IOException {
    RecoveredState.Group found = Optional.ofNullable(groups.get(group)).orElseThrow();
    List<Content> entries = new ArrayList<>(found.log().contents());
    commands.forEach(command -> entries.add(new Content.Command(RequestId.NONE, command)));
    ReplayFiles files = new ReplayFiles(store, group);
    stateMachine.useFiles(files);
    GroupReplay.run(
        store,
        found,
        entries,
        stateMachine,
        () -> {
          var _ = stateMachine.runMaintenance();
          files.finishWrites();
        });
  }

  @Override
  public void close() throws IOException {
    directory.close();
  }
}
