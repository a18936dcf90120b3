package io.quorate.server.cluster;

import io.quorate.bytes.Bytes;

/// The CRC-32C of some bytes, in a form that gives that of a concatenation without the bytes.
///
/// A CRC is the remainder of a polynomial, so `crc(a + b) = crc(a) * x^bits(b) + crc(b)`.
///
/// @param shift `x^bits` modulo the CRC's polynomial. As in `crc`, the highest bit is `x^0`
record Checksum(int crc, int shift, long length) {
  private static final int POLYNOMIAL = 0x82f63b78;
  private static final int ONE = 1 << 31;

  static final Checksum EMPTY = new Checksum(0, ONE, 0);

  static Checksum of(Bytes bytes) {
    int shift = ONE;
    int square = ONE >>> Byte.SIZE;
    for (int left = bytes.length(); left > 0; left >>>= 1) {
      if ((left & 1) != 0) {
        shift = multiply(shift, square);
      }
      square = multiply(square, square);
    }
    return new Checksum(bytes.crc32c(), shift, bytes.length());
  }

  Checksum followedBy(Checksum next) {
    return new Checksum(
        multiply(crc, next.shift) ^ next.crc, multiply(shift, next.shift), length + next.length);
  }

  private static int multiply(int one, int other) {
    int product = 0;
    int term = other;
    for (int left = one; left != 0; left <<= 1) {
      product ^= left < 0 ? term : 0;
      term = (term >>> 1) ^ ((term & 1) * POLYNOMIAL);
    }
    return product;
  }
}
