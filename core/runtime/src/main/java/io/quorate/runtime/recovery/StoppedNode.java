package io.quorate.runtime.recovery;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.Lineage;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.wal.FileDisk;
import io.quorate.wal.Identity;
import io.quorate.wal.LogRecord;
import io.quorate.wal.Wal;
import io.quorate.wal.WalOptions;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The disk of a node that is not running, for an operator whose cluster has lost its quorum for
/// good. While it is open the node cannot be started.
///
/// If the log or a snapshot is damaged, this is what is left ([SalvagedLog]).
public final class StoppedNode implements AutoCloseable {
  /// A batch may fill a segment, so that a crash leaves all of [#makeOnlyMember] or nothing.
  private static final WalOptions OPTIONS =
      new WalOptions(Runnable::run).withBatchBytesMax(64 << 20);

  private final Identity identity;
  private final SnapshotStore snapshots;
  private final Log log;
  private final Optional<Damage> damage;
  private final RecoveredState recovery;
  private final Lineage lineage;
  private final ReleaseRecords releases;
  private final ClusterVersion version;
  private final SortedMap<Long, RecoveredState.Group> groups = new TreeMap<>();

  /// The node's log.
  private interface Log {
    void append(List<LogRecord> records) throws IOException;

    void close() throws IOException;
  }

  private StoppedNode(
      Identity identity,
      SnapshotStore snapshots,
      RecoveredState recovery,
      Log log,
      Optional<Damage> damage) {
    this.identity = identity;
    this.snapshots = snapshots;
    this.log = log;
    this.damage = damage;
    this.recovery = recovery;
    this.lineage = recovery.lineage();
    this.releases = recovery.releases();
    this.version = recovery.version().reached();
    for (long group : recovery.groups()) {
      groups.put(group, recovery.group(group).orElseThrow());
    }
  }

  /// @throws IOException if the directory cannot be used, or holds no data of a node
  /// @throws RuntimeException if a node runs there, or its disk is damaged and nothing useful is
  ///   left
  public static StoppedNode open(Path directory) throws IOException {
    return switch (storage(directory)) {
      case Storage.Intact sound -> of(sound);
      case Storage.Damaged(var damage) -> salvage(directory, damage);
    };
  }

  /// A disk that is open already.
  public static StoppedNode of(Storage.Intact sound) {
    Wal wal = sound.wal();
    Log log =
        new Log() {
          @Override
          public void append(List<LogRecord> records) {
            wal.append(records);
          }

          @Override
          public void close() {
            wal.close();
          }
        };
    return new StoppedNode(
        wal.identity(), sound.snapshots(), sound.recovery(), log, Optional.empty());
  }

  private static StoppedNode salvage(Path directory, Damage damage) throws IOException {
    FileDisk disk = FileDisk.open(directory);
    try {
      SnapshotStore store = SnapshotStore.open(disk);
      RecoveredState recovery =
          RecoveredState.of(store, newestIntact(store), SnapshotOptions.DEFAULT.keptBytes());
      List<LogRecord> left =
          SalvagedLog.records(disk, damage, recovery).orElseThrow(damage::unrecoverable);
      left.forEach(record -> recovery.replay(1, record));
      var _ = recovery.forgetGroupsWithoutRecords(); // released ones
      Log log =
          new Log() {
            @Override
            public void append(List<LogRecord> records) throws IOException {
              List<LogRecord> all = new ArrayList<>(left);
              all.addAll(records);
              Wal.replace(disk, damage.identity(), OPTIONS, all);
              for (Damage.DamagedSnapshot damaged : damage.damagedSnapshots()) {
                store.delete(damaged.stored());
              }
            }

            @Override
            public void close() throws IOException {
              disk.close();
            }
          };
      return new StoppedNode(damage.identity(), store, recovery, log, Optional.of(damage));
    } catch (IOException | RuntimeException e) {
      disk.close();
      throw e;
    }
  }

  /// The newest snapshot of each group that is not damaged. The log may continue from an older one,
  /// if the node has ended before it had copied the last one.
  private static List<Snapshot> newestIntact(SnapshotStore store) throws IOException {
    Map<Long, Snapshot> newest = new TreeMap<>();
    for (Snapshot snapshot : store.list()) { // in the order of their indexes
      try {
        store.verify(snapshot);
        newest.put(snapshot.group(), snapshot);
      } catch (DamagedSnapshotException _) {
        // The one before it counts.
      }
    }
    return List.copyOf(newest.values());
  }

  /// As [#open], but nothing if the disk is damaged.
  static Optional<StoppedNode> ifSound(Path directory) throws IOException {
    return switch (storage(directory)) {
      case Storage.Intact sound -> Optional.of(of(sound));
      case Storage.Damaged _ -> Optional.empty();
    };
  }

  /// The identity of the node whose log is in this directory, if there is a log.
  public static Optional<Identity> identityIn(Path directory) {
    if (!Files.isDirectory(directory)) {
      return Optional.empty();
    }
    NewNode.requireFinished(directory);
    try (FileDisk disk = FileDisk.open(directory)) {
      return Wal.identity(disk);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot use the directory " + directory, e);
    }
  }

  private static Storage storage(Path directory) throws IOException {
    Identity identity =
        identityIn(directory)
            .orElseThrow(() -> new IOException(directory + " holds no data of a node"));
    FileDisk disk = FileDisk.open(directory);
    try {
      SnapshotStore store = SnapshotStore.open(disk);
      return Storage.open(disk, store, identity, OPTIONS, _ -> {});
    } catch (IOException | RuntimeException e) {
      disk.close();
      throw e;
    }
  }

  /// The identity of the node.
  public Identity identity() {
    return identity;
  }

  /// The cluster version, which decides what may be added to the log.
  public ClusterVersion clusterVersion() {
    return version;
  }

  /// What is wrong if the log or a snapshot is damaged. Entries after the damage may be lost.
  public Optional<String> damage() {
    return damage.map(Damage::toString);
  }

  /// How far the groups' logs reach.
  public SortedMap<Long, GroupExtent> groups() {
    SortedMap<Long, GroupExtent> extents = new TreeMap<>();
    groups.forEach((group, found) -> extents.put(group, found.log().extent()));
    return extents;
  }

  /// What the disk holds, with all writes whose entries are left, for a [comparison][Disks].
  public Disks.Disk disk(WriteFilter filter) {
    return new Disks.Disk(
        new NodeId(identity.nodeId()), recovery.inventory(identity, filter, Integer.MAX_VALUE));
  }

  /// Changes with each recovery of the quorum.
  public long generation() {
    return lineage.generation().id();
  }

  /// The groups in which this node alone is a quorum, so that no other node needs to have their
  /// state.
  SortedSet<Long> groupsWithoutOthers() {
    NodeId self = new NodeId(identity().nodeId());
    SortedSet<Long> alone = new TreeSet<>();
    groups()
        .forEach((group, extent) -> {
          if (extent.members().isSoleVoter(self)) {
            alone.add(group);
          }
        });
    return alone;
  }

  /// Brings a state machine to the state after all entries in the log of its group, whether they
  /// are known to be decided or not.
  ///
  /// @throws IOException if the snapshot cannot be read
  public void replay(long group, StateMachine<?> stateMachine) throws IOException {
    RecoveredState.Group found = found(group);
    GroupReplay.run(snapshots, found, found.log().contents(), stateMachine, () -> {});
  }

  /// The engine of a group that is on this disk.
  public EngineName engine(long group) {
    return found(group).log().kind().name();
  }

  private RecoveredState.Group found(long group) {
    return Optional.ofNullable(groups.get(group))
        .orElseThrow(() -> new IllegalArgumentException("there is no group " + group));
  }

  /// Makes this node the only member of all groups. That decides all entries that its logs have,
  /// and entries that they lack are lost. This is atomic if the commands fit into a segment of the
  /// log.
  ///
  /// @param commands to add after them, by group
  /// @param missing groups that are not on this disk, and start anew and empty, with their engines
  public void makeOnlyMember(Map<Long, List<Bytes>> commands, SortedMap<Long, EngineName> missing) {
    RecordCodec codec = new RecordCodec();
    NodeId self = new NodeId(identity().nodeId());
    List<LogRecord> records = new ArrayList<>();
    missing.forEach((group, engine) ->
        records.add(EngineKind.of(engine).founding(codec, group, Configuration.of(List.of(self)))));
    groups.forEach((group, found) -> {
      List<Content> contents =
          commands.getOrDefault(group, List.of()).stream()
              .<Content>map(command -> new Content.Command(RequestId.NONE, command))
              .toList();
      records.addAll(found.log().asOnlyMember(codec, self, contents));
    });
    // An only member must not wait for entries that it has forgotten.
    Stream.concat(missing.keySet().stream(), groups.keySet().stream())
        .filter(group -> releases.forgotten(group).isPresent())
        .map(group -> new NodeRecord.GroupReleased(group, ForgottenLog.NONE, true))
        .forEach(release -> records.add(codec.encode(release)));
    records.add(codec.encode(lineage.recovered(new SecureRandom().nextLong())));
    try {
      log.append(records);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try {
      log.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
