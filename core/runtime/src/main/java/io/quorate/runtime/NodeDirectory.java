package io.quorate.runtime;

import io.quorate.bytes.system.DurableFiles;
import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.node.PeerConnections;
import io.quorate.runtime.rebuild.LiveDiskRebuild;
import io.quorate.runtime.recovery.Damage;
import io.quorate.runtime.recovery.LineageException;
import io.quorate.runtime.recovery.NewNode;
import io.quorate.runtime.recovery.RebuildGuide;
import io.quorate.runtime.recovery.Storage;
import io.quorate.runtime.recovery.WriteFilter;
import io.quorate.wal.FileDisk;
import io.quorate.wal.Identity;
import io.quorate.wal.WalOptions;
import io.quorate.wal.snapshot.CopyRateLimit;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory of a node, and what was found there. It is locked for other processes until
/// [#close].
final class NodeDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDirectory.class);

  /// Much faster than most logs grow, and only a part of what disks can do.
  private static final long SNAPSHOT_BYTES_PER_SECOND = 64 << 20;

  /// For all background copying together, unless the options allow a faster fetch.
  private static final long COPIED_BYTES_PER_SECOND = 128 << 20;

  /// A start holds so much of the entries that snapshots cover, to compare an older copy with other
  /// disks.
  private static final long COVERED_BYTES_HELD = 4 << 20;

  /// The file that keeps the founder of a second cluster from starting again.
  private static final String SECOND_CLUSTER = "second-cluster.txt";

  private final FileDisk disk;
  private final ExecutorService background;
  private final Storage.Intact content;
  private final WriteFilter writeFilter;

  private NodeDirectory(
      FileDisk disk, ExecutorService background, Storage.Intact content, WriteFilter writeFilter) {
    this.disk = disk;
    this.background = background;
    this.content = content;
    this.writeFilter = writeFilter;
  }

  /// Opens the directory, and creates what is missing at a node's first start. If something durable
  /// is missing or altered later, the disk is first rebuilt from the other members.
  ///
  /// @param others called for the addresses of the other nodes if the disk is damaged
  /// @param stateMachines makes an empty state machine for a group, if the disk is damaged
  /// @param synced whether to wait until writes are on the device
  /// @throws RuntimeException if the directory is in use, another node's, or damaged and no node
  ///   can help
  static NodeDirectory open(
      LiveNode.Settings settings,
      Supplier<Map<NodeId, List<HostPort>>> others,
      LongFunction<Optional<StateMachine<?>>> stateMachines,
      RebuildGuide guide,
      boolean synced) {
    Path note = settings.directory().resolve(SECOND_CLUSTER);
    if (Files.exists(note)) {
      throw new IllegalStateException(
          ("this node has founded a second cluster after its disk was replaced or wiped; %s says what to do."
                  + " To continue with this cluster instead, stop all nodes of the other one, and remove that file")
              .formatted(note));
    }
    return open(settings, Optional.of(others), stateMachines, guide, synced);
  }

  /// @param others empty if the disk must be intact by now
  private static NodeDirectory open(
      LiveNode.Settings settings,
      Optional<Supplier<Map<NodeId, List<HostPort>>>> others,
      LongFunction<Optional<StateMachine<?>>> stateMachines,
      RebuildGuide guide,
      boolean synced) {
    FileDisk disk = openDisk(settings.directory(), synced);
    ExecutorService background =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("wal-background").daemon(true).factory());
    try {
      switch (read(disk, background, settings).forStart(disk, guide.writes())) {
        case Storage.Intact intact -> {
          warnAbout(intact, disk, settings.directory());
          return new NodeDirectory(disk, background, intact, guide.writes());
        }
        case Storage.Damaged(var damage) -> {
          LiveNode.Settings known =
              withMembers(settings, others.orElseThrow(damage::unrecoverable).get());
          rebuild(known, damage, background, stateMachines, guide);
        }
      }
    } catch (IOException e) {
      release(background, disk);
      throw new UncheckedIOException(
          "the snapshots in %s cannot be read: %s".formatted(settings.directory(), e.getMessage()),
          e);
    } catch (RuntimeException e) {
      release(background, disk);
      throw e;
    }
    release(background, disk);
    return open(settings, Optional.empty(), stateMachines, guide, synced);
  }

  private static Storage read(FileDisk disk, ExecutorService background, LiveNode.Settings settings)
      throws IOException {
    long fetchRate = settings.options().snapshots().fetchBytesPerSecond();
    CopyRateLimit rateLimit = new CopyRateLimit(Math.max(COPIED_BYTES_PER_SECOND, fetchRate));
    return Storage.open(
        disk,
        SnapshotStore.open(disk, rateLimit, SNAPSHOT_BYTES_PER_SECOND),
        new Identity(settings.cluster(), settings.self().value(), new SecureRandom().nextLong()),
        new WalOptions(background),
        Math.min(settings.options().snapshots().keptBytes(), COVERED_BYTES_HELD),
        _ -> {});
  }

  private static void warnAbout(Storage.Intact found, FileDisk disk, Path directory) {
    found.cut().ifPresent(tail -> LOG.warn("removed an incomplete batch, {}", tail));
    disk.copyingFileSystem()
        .ifPresent(type ->
            LOG.warn(
                "{} is on {}, which does not overwrite data in place: the log has no reserve there,"
                    + " so this node stops when the disk is full",
                directory,
                type));
  }

  /// The damaged disk was closed, so it is opened again.
  private static void rebuild(
      LiveNode.Settings settings,
      Damage damage,
      ExecutorService background,
      LongFunction<Optional<StateMachine<?>>> stateMachines,
      RebuildGuide guide)
      throws IOException {
    try (FileDisk disk = openDisk(settings.directory(), true)) {
      LiveDiskRebuild.run(settings, damage, disk, new WalOptions(background), stateMachines, guide);
    }
  }

  /// Otherwise each restart would accept commands until a member of the first cluster dials again.
  static void markSecondCluster(Path directory, LineageException reason) {
    try {
      DurableFiles.append(
          directory.resolve(SECOND_CLUSTER), List.of(String.valueOf(reason.getMessage())));
    } catch (IOException e) {
      LOG.warn("cannot write {} in {}: {}", SECOND_CLUSTER, directory, e.getMessage());
    }
  }

  private static FileDisk openDisk(Path directory, boolean synced) {
    NewNode.requireFinished(directory);
    try {
      return synced ? FileDisk.open(directory) : FileDisk.openWithoutSyncs(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot use the directory " + directory, e);
    }
  }

  /// What the node starts with.
  Storage.Intact content() {
    return content;
  }

  int openFiles() {
    return disk.descriptors();
  }

  WriteFilter writeFilter() {
    return writeFilter;
  }

  /// Releases the directory for other processes after all work on it has ended.
  @Override
  public void close() {
    release(background, disk);
  }

  private static void release(ExecutorService background, FileDisk disk) {
    background.close();
    try {
      disk.close();
    } catch (IOException e) {
      LOG.warn("{} may stay locked until this process ends", disk.path(""), e);
    }
  }

  /// The settings with more members, or more addresses of them.
  private static LiveNode.Settings withMembers(
      LiveNode.Settings settings, Map<NodeId, List<HostPort>> more) {
    Map<NodeId, List<HostPort>> all = new TreeMap<>(settings.members());
    more.forEach((member, where) -> all.merge(member, where, PeerConnections::either));
    return new LiveNode.Settings(
        settings.directory(),
        settings.cluster(),
        settings.self(),
        all,
        settings.listen(),
        settings.tls(),
        settings.options());
  }
}
