package io.quorate.simulator.event;

import java.util.random.RandomGenerator;

/// What a network does to messages. Parts are from 0 to 1.
///
/// @param loss the part that is lost
/// @param duplication the part that arrives twice
/// @param alteration the part that arrives with a flipped bit
/// @param straggling the part that takes a hundred times as long
/// @param delayMinMicros the shortest delay in microseconds
/// @param delayMaxMicros the longest delay in microseconds; if it equals the shortest one, every
///   message takes exactly that long
/// @param ordered whether messages between two nodes arrive in the order in which they were sent
public record NetworkConditions(
    double loss,
    double duplication,
    double alteration,
    double straggling,
    int delayMinMicros,
    int delayMaxMicros,
    boolean ordered) {
  public static final NetworkConditions NORMAL = lossless(50, 300, true);

  public NetworkConditions {
    requireFraction("loss", loss);
    requireFraction("duplication", duplication);
    requireFraction("alteration", alteration);
    requireFraction("straggling", straggling);
    if (delayMinMicros < 0 || delayMaxMicros < delayMinMicros) {
      throw new IllegalArgumentException(
          "%d to %d us is not a valid range of delays".formatted(delayMinMicros, delayMaxMicros));
    }
  }

  /// Every message arrives once, as it was sent.
  public static NetworkConditions lossless(
      int delayMinMicros, int delayMaxMicros, boolean ordered) {
    return new NetworkConditions(0, 0, 0, 0, delayMinMicros, delayMaxMicros, ordered);
  }

  private static void requireFraction(String name, double value) {
    if (!(value >= 0 && value <= 1)) {
      throw new IllegalArgumentException(name + " must be from 0 to 1, not " + value);
    }
  }

  long delayNanos(RandomGenerator random) {
    if (delayMinMicros == delayMaxMicros) {
      return 1000L * delayMinMicros;
    }
    long delay = 1000 * random.nextLong(delayMinMicros, delayMaxMicros) + random.nextLong(1000);
    return straggling > 0 && random.nextDouble() < straggling ? 100 * delay : delay;
  }
}
