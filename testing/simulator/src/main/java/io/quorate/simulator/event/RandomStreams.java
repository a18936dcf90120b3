package io.quorate.simulator.event;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/// The random numbers of a run, in independent streams. Each follows from the seed and its own name
/// alone. So another draw, or another stream, leaves all others as they are.
public final class RandomStreams {
  private final long seed;
  private final Map<String, Integer> counts = new HashMap<>();

  public RandomStreams(long seed) {
    this.seed = seed;
  }

  /// Another stream of this name. Those of the same name are numbered.
  public SplittableRandom next(String name) {
    long mixed = seed;
    for (char letter : (name + " " + counts.merge(name, 1, Integer::sum)).toCharArray()) {
      mixed = new SplittableRandom(mixed).nextLong() + letter;
    }
    return new SplittableRandom(new SplittableRandom(mixed).nextLong());
  }
}
