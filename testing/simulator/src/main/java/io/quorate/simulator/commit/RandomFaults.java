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
  static final Duration HEAL_AFTER = Duration.ofSeconds(2);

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

  static NetworkConditions network(double loss, double duplication, int delayMaxMillis) {
    return new NetworkConditions(loss, duplication, 0, 0, 0, 1000 * delayMaxMillis, false);
  }

  static int pick(SplittableRandom random, int... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
