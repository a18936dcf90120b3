package io.quorate.app.extreme;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/// The random choices of a seed, with a preference for the edges of the server's limits.
final class Draws {
  /// What long strings consist of. None is a URL or a host name, so no request gives the server an
  /// address to connect to.
  enum Filling {
    LETTERS("a".getBytes(UTF_8)),
    /// Characters that take two bytes in Java.
    WIDE("aaaaaaaaaaaaaaĀ".getBytes(UTF_8)),
    /// Headers and JSON escape these.
    CONTROL(new byte[] {1}),
    SLASHES("/a".getBytes(UTF_8)),
    INVALID_UTF8(new byte[] {-1});

    private final byte[] unit;

    Filling(byte[] unit) {
      this.unit = unit;
    }

    byte[] of(int length) {
      return repeated(unit, length / unit.length);
    }
  }

  private final SplittableRandom random;

  Draws(long seed) {
    this.random = new SplittableRandom(seed);
  }

  @SafeVarargs
  final <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  boolean oneIn(int cases) {
    return below(cases) == 0;
  }

  /// The length of a request: most are just within `--max-request-bytes`.
  int length() {
    return oneOf(3_000, 60_000, 400_000, 1_000_000, 1_500_000, 1_500_000, 1_500_000, 2_050_000);
  }

  /// A number of elements that fit into a length.
  int count(int length, int elementBytes) {
    int fitting = Math.max(1, length / Math.max(1, elementBytes));
    return Math.min(fitting, oneOf(128, 15_000, 30_000, 45_000, 90_000, fitting));
  }

  long number() {
    return oneOf(0L, 0L, 1L, -1L, (long) Integer.MAX_VALUE, Long.MAX_VALUE, Long.MIN_VALUE);
  }

  byte[] name() {
    return ("k" + below(100_000)).getBytes(UTF_8);
  }

  static byte[] repeated(byte[] unit, int times) {
    byte[] all = Arrays.copyOf(unit, unit.length * times);
    for (int done = unit.length; done < all.length; done *= 2) {
      System.arraycopy(all, 0, all, done, Math.min(done, all.length - done));
    }
    return all;
  }

  static byte[] joined(byte[]... parts) {
    byte[] all = new byte[Arrays.stream(parts).mapToInt(part -> part.length).sum()];
    int at = 0;
    for (byte[] part : parts) {
      System.arraycopy(part, 0, all, at, part.length);
      at += part.length;
    }
    return all;
  }
}
