package io.quorate.simulator.world;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import java.time.Duration;

/// Writes keys through the leader.
final class Puts {
  private static final Duration SOON = Duration.ofSeconds(3);

  private Puts() {}

  /// Returns when the put is answered.
  static void put(World world, String key, String value) {
    Command.Put put = new Command.Put(Bytes.utf8(key), Bytes.utf8(value));
    var outcome = world.leader().orElseThrow().node().orElseThrow().group().submit(put);
    world.await("the put is done", SOON, outcome::isDone);
  }
}
