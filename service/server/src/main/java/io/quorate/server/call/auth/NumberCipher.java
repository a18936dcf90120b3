package io.quorate.server.call.auth;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.server.cluster.AuthState;

/// Replaces numbers that are easy to guess by others that are not: a permutation of all 64-bit
/// numbers that only the owner of the key can compute (a Feistel network, Luby and Rackoff 1988).
public final class NumberCipher {
  /// Leaves numbers as they are.
  public static final NumberCipher NONE = new NumberCipher(Bytes.EMPTY, 0);

  /// Four would do for few numbers.
  private static final int ROUNDS = 8;

  private final Bytes key;
  private final int rounds;

  private NumberCipher(Bytes key, int rounds) {
    this.key = key;
    this.rounds = rounds;
  }

  /// A permutation of its own for each user.
  public static NumberCipher of(String user, AuthState state) {
    return new NumberCipher(Hmac.of(state.secret(), Bytes.utf8("numbers of " + user)), ROUNDS);
  }

  public long encrypt(long number) {
    int left = (int) (number >>> Integer.SIZE);
    int right = (int) number;
    for (int round = 0; round < rounds; round++) {
      int next = left ^ hash(round, right);
      left = right;
      right = next;
    }
    return join(left, right);
  }

  public long decrypt(long number) {
    int left = (int) (number >>> Integer.SIZE);
    int right = (int) number;
    for (int round = rounds - 1; round >= 0; round--) {
      int previous = right ^ hash(round, left);
      right = left;
      left = previous;
    }
    return join(left, right);
  }

  private int hash(int round, int half) {
    return (int) Hmac.of(key, new Encoder().u8(round).u32(half).toBytes()).word(0);
  }

  private static long join(int left, int right) {
    return (long) left << Integer.SIZE | Integer.toUnsignedLong(right);
  }
}
