package io.quorate.simulator.world;

import io.quorate.protocol.EngineName;
import java.time.Duration;
import java.util.List;

/// A simulation in which a leader of Multi-Paxos loses a value that only it has executed. Both
/// followers need a snapshot, and one of them has accepted the entry after a gap in its log.
public final class UnappliedValues {
  private static final Rule DAMAGE_IS_REPAIRED = new Rule("DamageIsRepaired");
  private static final int PUTS = 200;
  private static final Duration SOON = Duration.ofSeconds(30);

  private UnappliedValues() {}

  /// @param restarts whether the leader restarts when both followers are back
  /// @throws Violation if the value is lost
  public static void run(long seed, boolean restarts) {
    Settings settings = Settings.TIGHT.withEngine(EngineName.MULTI_PAXOS).withAgeOf(seed);
    World world = new World(seed, 3, settings, false, List.of());
    try {
      world.start();
      world.await("ReplicasCatchUp", SOON, world::isConverged);
      Machine leader = world.leader().orElseThrow();
      List<Machine> followers = world.machines().stream().filter(it -> it != leader).toList();

      followers.getFirst().stop();
      writeAndDamage(world, leader, 0);
      // The first damage keeps this follower from a snapshot while the other one is down.
      followers.getLast().stop();
      followers.getFirst().start();
      restart(world, leader); // in its next ballot, the window to that follower is empty
      writeAndDamage(world, leader, PUTS);
      restart(world, leader); // its log now begins at its snapshot

      followers.getLast().start();
      if (restarts) {
        world.advance(Duration.ofMillis(world.newRandom("restart").nextInt(1000)));
        leader.losePower();
        leader.start();
      }
      world.await("ReplicasCatchUp", SOON, world::isConverged);
      // A read ends at the first damage that nobody has found yet.
      for (int reads = 0; reads < 2 && !world.group().isIntact(); reads++) {
        world.advance(Duration.ofSeconds(5));
      }
      DAMAGE_IS_REPAIRED.require(world.group().isIntact(), "a value cannot be read");
    } finally {
      world.discard();
    }
  }

  private static void restart(World world, Machine leader) {
    leader.stop();
    leader.start();
    world.await("LeaderIsElected", SOON, () -> world.leader().isPresent());
  }

  private static void writeAndDamage(World world, Machine leader, int first) {
    for (int i = first; i < first + PUTS; i++) {
      Puts.put(world, "key" + i, value(i));
    }
    world.advance(Duration.ofSeconds(1));
    var _ = leader.disk().damageText(value(first + PUTS / 4));
  }

  private static String value(int number) {
    return "#%06d#%s".formatted(number, "-".repeat(150));
  }
}
