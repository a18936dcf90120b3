package io.quorate.simulator.commit;

import io.quorate.simulator.event.NetworkConditions;
import java.time.Duration;
import java.util.SplittableRandom;

/// Faults that happen at random times until everything is healed.
///
/// @param network loss, duplication and delays, which also reorder messages
/// @param crashes how many times a process crashes
/// @param pauses how many times a process stops for a while without noticing it
/// @param cuts how many times a process is cut off from the others
/// @param falseSuspicions how many times a coordinator takes over without a reason
/// @param healAfter when all faults end
public record RandomFaults(
    NetworkConditions network,
    int crashes,
    int pauses,
    int cuts,
    int falseSuspicions,
    Duration healAfter) {
  private static final Duration HEAL_AFTER = Duration.ofSeconds(2);

  /// Both coordinators take over again and again and all processes crash, while answers are still
  /// in flight. Each coordinator finds what the other has left half done.
  static RandomFaults ofDuelingCoordinators(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    return new RandomFaults(
        network(random.nextDouble() * 0.4, random.nextDouble() * 0.4, pick(random, 30, 60, 150)),
        4 + random.nextInt(24),
        random.nextInt(8),
        random.nextInt(8),
        4 + random.nextInt(24),
        HEAL_AFTER);
  }

  /// Draws faults of any severity.
  public static RandomFaults draw(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    return new RandomFaults(
        network(
            pick(random, 0, 0, 5, 20, 40) / 100.0,
            pick(random, 0, 0, 5, 20, 40) / 100.0,
            pick(random, 2, 10, 60, 300)),
        pick(random, 0, 0, 1, 2, 4, 8),
        pick(random, 0, 0, 1, 2, 4, 8),
        pick(random, 0, 0, 1, 2, 4, 8),
        pick(random, 0, 0, 1, 2, 4, 8),
        HEAL_AFTER);
  }

  private static NetworkConditions network(double loss, double duplication, int delayMaxMillis) {
    return new NetworkConditions(loss, duplication, 0, 0, 0, 1000 * delayMaxMillis, false);
  }

  private static int pick(SplittableRandom random, int... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
