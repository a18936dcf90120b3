package io.quorate.simulator.server;

import io.quorate.bytes.Bytes;
import io.quorate.client.ReadLevel;
import io.quorate.simulator.world.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Damages the newest files of a cluster that has recovered, while no client writes. Random faults
/// rarely do that: most files are old, and the next write hides a repair that waits for one.
///
/// Readers find the damage at different moments, so a member takes the snapshot that follows one
/// repair during the next one. Its disk must be sufficient for a restart at every moment.
final class IdleRepair {
  /// Enough values for more than one file.
  private static final int WRITES_MIN = 50;

  private static final int WRITES_MAX = 120;

  /// One of this number of values is damaged.
  private static final int DAMAGED = 12;

  private static final int READ_MILLIS_MAX = 50;
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(8);
  private static final int CHECKS = 20;

  private IdleRepair() {}

  /// Every server must be able to read all values before.
  static void run(ServerWorld world, DamagedValues values, RecoveryChecks checks) {
    List<String> written = new ArrayList<>();
    for (int i = 0, count = world.random().nextInt(WRITES_MIN, WRITES_MAX); i < count; i++) {
      written.add(values.next());
      checks.put(key(i), written.getLast());
    }
    checks.catchUp();
    List<SimulatedServer> damaged = new ArrayList<>(world.running());
    damaged.remove(world.random().nextInt(damaged.size())); // keeps the intact copies
    List<Machine> machines = damaged.stream().map(server -> server.life().machine()).toList();
    for (SimulatedServer server : damaged) {
      for (int i = 0; i < written.size(); i += DAMAGED) {
        var _ = server.life().machine().disk().damageText(written.get(i));
        Bytes key = Bytes.utf8(key(i));
        world.after(
            READ_MILLIS_MAX,
            () -> {
              var _ = world.begin(server, client -> client.get(key, ReadLevel.SERIALIZABLE));
            });
      }
    }
    for (int check = 0; check < CHECKS; check++) {
      world.world().advance(CHECK_INTERVAL);
      machines.forEach(Machine::checkStoredStates);
    }
    checks.checkFiles();
  }

  /// Each key has two versions, which mostly share a page. Even numbers are the later ones.
  private static String key(int number) {
    return "idle" + (number + 1) / 2;
  }
}
