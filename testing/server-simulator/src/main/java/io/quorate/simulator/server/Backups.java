package io.quorate.simulator.server;

import io.quorate.backup.EtcdBackup;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.recovery.restore.Restore;
import io.quorate.wal.Identity;
import io.quorate.wal.WalOptions;
import io.quorate.wal.memory.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Saves backups of the default keyspace, and restores the cluster from the last one. What was
/// written since is lost, and so are sessions, transactions and all other keyspaces.
final class Backups {
  private static final int PAUSE_MILLIS_MAX = 1000;

  /// One of this number of times the cluster is restored. Otherwise another backup is saved.
  private static final int RESTORES = 4;

  private final ServerWorld world;
  private Optional<Path> last = Optional.empty();

  Backups(ServerWorld world) {
    this.world = world;
  }

  void scheduleNext() {
    world.after(
        PAUSE_MILLIS_MAX,
        () -> {
          if (!world.world().isHealed()) {
            if (last.isPresent() && world.random().nextInt(RESTORES) == 0) {
              restore(last.get());
            } else {
              world.anyServer().ifPresent(this::save);
            }
            scheduleNext();
          }
        });
  }

  private void save(SimulatedServer server) {
    Path file = newFile();
    int generation = world.testbed().generation();
    server.execute(() ->
        server
            .core()
            .saveOwnState(
                KeyspaceEntry.DEFAULT,
                file,
                () -> {
                  if (generation == world.testbed().generation()) {
                    delete();
                    last = Optional.of(file);
                    world.count("backups");
                  }
                }));
  }

  static Path newFile() {
    try {
      Path file = Files.createTempFile("simulated", ".db");
      file.toFile().deleteOnExit();
      return file;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Deletes the last backup.
  void delete() {
    try {
      if (last.isPresent()) {
        Files.deleteIfExists(last.get());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void restore(Path file) {
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      world.foundAnew(
          restoredDisks(world, Map.of(KeyspaceEntry.DEFAULT, backup), world.random()),
          values(backup));
      world.count("restored");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The disks of the founders of a cluster after a restore that keeps revisions and history.
  ///
  /// @param backups by keyspace
  static Map<NodeId, MemoryDisk> restoredDisks(
      SimulatedCluster cluster, Map<String, EtcdBackup> backups, RandomGenerator random)
      throws IOException {
    Collection<NodeId> founders = cluster.founders().voters();
    Map<Long, List<String>> members = new TreeMap<>();
    founders.forEach(each -> members.put(each.value(), List.of(SimulatedServer.url(each.value()))));
    Map<String, EtcdBackup> others = new TreeMap<>(backups);
    Optional<EtcdBackup> first = Optional.ofNullable(others.remove(KeyspaceEntry.DEFAULT));
    Map<NodeId, MemoryDisk> disks = new TreeMap<>();
    for (NodeId founder : founders) {
      MemoryDisk disk = new MemoryDisk();
      var options = SimulatedServer.options(founder, cluster.settings.engine(), List.of());
      var _ =
          new Restore(first, Optional.empty(), others, options, 0, _ -> {})
              .run(
                  disk,
                  new WalOptions(_ -> {}).withSegmentBytes(cluster.settings.sizes().segmentBytes()),
                  new Identity(SimulatedServer.CLUSTER, founder.value(), random.nextLong()),
                  members);
      disks.put(founder, disk.copy());
    }
    return disks;
  }

  private static Map<String, String> values(EtcdBackup backup) throws IOException {
    Map<String, String> values = new TreeMap<>();
    backup.changes((change, _) -> values.put(change.key().toUtf8(), change.value().toUtf8()));
    values.values().removeIf(String::isEmpty); // deletions
    return values;
  }
}
