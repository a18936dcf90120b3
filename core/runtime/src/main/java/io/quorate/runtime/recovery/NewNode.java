package io.quorate.runtime.recovery;

import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.StateFiles;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.Lineage;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.wal.Disk;
import io.quorate.wal.FileDisk;
import io.quorate.wal.Identity;
import io.quorate.wal.LogRecord;
import io.quorate.wal.Wal;
import io.quorate.wal.WalOptions;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The disk of a node that has not run yet, and begins with a given state instead of an empty one.
/// The founders of a cluster begin with the same state: each has a snapshot of the same entry,
/// which counts as committed, and the log continues after it.
///
/// Until everything is durable, a file marks the directory as unfinished, and no node starts there.
/// What is not finished is deleted, unless the process ends before.
public final class NewNode implements AutoCloseable {
  private static final String UNFINISHED = "unfinished";

  /// File systems have this directory.
  private static final String LOST_AND_FOUND = "lost+found";

  /// Of the entry that the snapshots cover. The first leader is elected in a later one.
  private static final long EPOCH = 1;

  /// An action on files.
  private interface Action {
    void run() throws IOException;
  }

  private final Disk disk;
  private final Action syncAll;
  private final Action deleteDirectory;
  private final WalOptions options;
  private final SnapshotStore snapshots;
  private final Identity identity;
  private final EngineKind engine;
  private final Configuration founders;
  private final RecordCodec codec = new RecordCodec();
  private final List<LogRecord> records = new ArrayList<>();
  private boolean isFinished;

  private NewNode(
      Disk disk,
      Action syncAll,
      Action deleteDirectory,
      WalOptions options,
      Identity identity,
      EngineKind engine,
      Configuration founders)
      throws IOException {
    this.disk = disk;
    this.syncAll = syncAll;
    this.deleteDirectory = deleteDirectory;
    this.options = options;
    disk.create(UNFINISHED).close();
    syncAll.run();
    deleteContent(disk);
    this.snapshots = SnapshotStore.open(disk);
    this.identity = identity;
    this.engine = engine;
    this.founders = founders;
  }

  /// Begins. What an earlier attempt has left in the directory is deleted.
  ///
  /// @throws IOException if the directory has other content, or cannot be used
  /// @throws io.quorate.wal.DirectoryInUseException if another process uses it
  public static NewNode create(
      Path directory, Identity identity, EngineKind engine, Configuration founders)
      throws IOException {
    if (!isUnfinished(directory) && !isEmpty(directory)) {
      throw new IOException(directory + " is not empty");
    }
    // Each file would be synced many times. One sync at the end is enough.
    FileDisk disk = FileDisk.openWithoutSyncs(directory);
    Action delete =
        () -> {
          Files.delete(directory.resolve(FileDisk.LOCK));
          Files.delete(directory);
        };
    // The node itself creates the next segment when it starts.
    WalOptions options = new WalOptions(_ -> {});
    try {
      return new NewNode(disk, disk::syncAll, delete, options, identity, engine, founders);
    } catch (IOException | RuntimeException e) {
      disk.close();
      throw e;
    }
  }

  /// Begins on an empty disk.
  public static NewNode create(
      Disk disk, WalOptions options, Identity identity, EngineKind engine, Configuration founders)
      throws IOException {
    return new NewNode(disk, disk::sync, () -> {}, options, identity, engine, founders);
  }

  private static void deleteContent(Disk disk) throws IOException {
    for (String name : disk.list()) {
      if (!List.of(UNFINISHED, FileDisk.LOCK, LOST_AND_FOUND).contains(name)) {
        disk.delete(name);
      }
    }
  }

  private static boolean isEmpty(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return true;
    }
    try (Stream<Path> content = Files.list(directory)) {
      return content.allMatch(
          file -> file.endsWith(FileDisk.LOCK) || file.endsWith(LOST_AND_FOUND));
    }
  }

  /// Whether the creation of a node in this directory was interrupted.
  public static boolean isUnfinished(Path directory) {
    return Files.exists(directory.resolve(UNFINISHED));
  }

  /// @throws UncheckedIOException if the creation of a node in this directory was interrupted
  public static void requireFinished(Path directory) {
    if (isUnfinished(directory)) {
      throw new UncheckedIOException(
          new IOException(
              "%s is incomplete, because restoring it was interrupted: restore it again"
                  .formatted(directory)));
    }
  }

  /// Adds a group that begins empty.
  public void addGroup(long group) {
    records.add(engine.founding(codec, group, founders));
  }

  /// Adds a group that begins with a state.
  ///
  /// @param index of the last entry of the group's log that the state covers, from 1 up
  /// @param state may have files ([#files])
  /// @throws io.quorate.wal.DiskFullException if there is no room
  public void addGroup(long group, long index, StateMachine<?> state) throws IOException {
    addGroup(group, index, state, engine);
  }

  /// As [#addGroup(long, long, StateMachine)], with another engine than that of the node.
  public void addGroup(long group, long index, StateMachine<?> state, EngineKind kind)
      throws IOException {
    addGroup(group, index, 0, state.view(), kind);
  }

  /// As [#addGroup(long, long, StateMachine, EngineKind)], for a group that may be on only some of
  /// the founders, or begin in a later epoch.
  ///
  /// @param head the epoch and index of the last entry that the state covers, and the voters
  public void addGroup(long group, SnapshotHead head, StateMachine<?> state, EngineKind kind)
      throws IOException {
    addGroup(group, head, 0, state.view(), kind);
  }

  /// As [#addGroup(long, long, StateMachine, EngineKind)], for a group whose clock continues.
  void addGroup(long group, long index, long millis, StateMachine.View state, EngineKind kind)
      throws IOException {
    addGroup(group, new SnapshotHead(EPOCH, index, founders), millis, state, kind);
  }

  /// As [#addGroup(long, SnapshotHead, StateMachine, EngineKind)], for a group whose clock
  /// continues.
  public void addGroup(
      long group, SnapshotHead head, long millis, StateMachine.View state, EngineKind kind)
      throws IOException {
    SnapshotContent.write(snapshots, group, new SnapshotMetadata(head, millis, 0), state, false);
    NodeId self = new NodeId(identity.nodeId());
    records.addAll(kind.rebuilt(codec, group, self, new Engine.Epoch(head.epoch(), self), head));
  }

  /// Makes the node refuse peers that have begun with other backups.
  ///
  /// @param origin identifies the backups
  void restoredFrom(long origin) {
    records.add(codec.encode(Lineage.FIRST.with(new Lineage.Generation(0, origin))));
  }

  /// The files for the state machine of a group. Background work is done at once.
  public StateFiles files(long group) {
    return new Synchronous(group);
  }

  /// Writes the log, and makes everything durable. Nothing can be added afterwards.
  ///
  /// @param addresses where the founders can be reached
  public void finish(Map<NodeId, List<HostPort>> addresses) throws IOException {
    addresses.forEach((node, where) -> records.add(codec.encodeAddresses(node, where)));
    try (Wal log = Wal.create(disk, identity, options)) {
      log.append(records);
      syncAll.run();
      disk.delete(UNFINISHED);
      syncAll.run();
      isFinished = true;
    }
  }

  /// Releases the directory. If it is not finished, it is deleted.
  @Override
  public void close() throws IOException {
    if (isFinished) {
      return; // with the log
    }
    try (disk) {
      deleteContent(disk);
      disk.delete(UNFINISHED);
    }
    deleteDirectory.run();
  }

  private final class Synchronous implements StateFiles {
    private final long group;

    Synchronous(long group) {
      this.group = group;
    }

    /// A state machine keeps in memory what has no room on the disk, and tries again later. Here
    /// that would not help.
    @Override
    public StateFile create() {
      try {
        return snapshots.createFile(group);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /// While a state is only loaded, it gives up a file only if there was no room for it.
    @Override
    public void release(StateFile file) {
      throw new UncheckedIOException(new IOException("the disk with %s is full".formatted(file)));
    }

    @Override
    public <T> void background(Callable<T> work, Consumer<T> done) {
      T result;
      try {
        result = work.call();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } catch (RuntimeException e) {
        throw e;
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
      done.accept(result);
    }

    @Override
    public boolean damaged(StateFile file, IOException why) {
      return false;
    }
  }
}
