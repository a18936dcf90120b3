package io.quorate.simulator.server;

import io.quorate.backup.EtcdBackup;
import io.quorate.protocol.NodeId;
import io.quorate.server.backup.Restore;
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
                file,
                () -> {
                  if (generation == world.testbed().generation()) {
                    delete();
                    last = Optional.of(file);
                    world.count("backups");
                  }
                }));
  }

  private static Path newFile() {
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
    Collection<NodeId> founders = world.founders().voters();
    Map<Long, List<String>> members = new TreeMap<>();
    founders.forEach(each -> members.put(each.value(), List.of(SimulatedServer.url(each.value()))));
    Map<NodeId, MemoryDisk> disks = new TreeMap<>();
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      for (NodeId founder : founders) {
        MemoryDisk disk = new MemoryDisk();
        var _ =
            new Restore(
                    backup,
                    SimulatedServer.options(founder, world.world().settings().engine(), List.of()),
                    0,
                    _ -> {})
                .run(
                    disk,
                    new WalOptions(_ -> {})
                        .withSegmentBytes(world.world().settings().sizes().segmentBytes()),
                    new Identity(
                        SimulatedServer.CLUSTER, founder.value(), world.random().nextLong()),
                    members);
        disks.put(founder, disk.copy());
      }
      world.foundAnew(disks, values(backup));
      world.count("restored");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<String, String> values(EtcdBackup backup) throws IOException {
    Map<String, String> values = new TreeMap<>();
    backup.changes((change, _) -> values.put(change.key().toUtf8(), change.value().toUtf8()));
    values.values().removeIf(String::isEmpty); // deletions
    return values;
  }
}
