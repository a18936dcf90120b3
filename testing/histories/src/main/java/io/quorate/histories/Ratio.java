package io.quorate.histories;

import java.math.BigInteger;

/// A fraction that is not a whole number, in lowest terms.
record Ratio(BigInteger numerator, BigInteger denominator) {
  /// The value of `a/b`: a ratio, or a whole number.
  ///
  /// @throws NumberFormatException if `b` is 0
  static Object parse(String text) {
    int slash = text.indexOf('/');
    BigInteger above = new BigInteger(text.substring(0, slash));
    BigInteger below = new BigInteger(text.substring(slash + 1));
    if (below.signum() == 0) {
      throw new NumberFormatException(text);
    }
    BigInteger common = above.gcd(below);
    return below.equals(common)
        ? EdnReader.fitted(above.divide(common))
        : new Ratio(above.divide(common), below.divide(common));
  }

  @Override
  public String toString() {
    return numerator + "/" + denominator;
  }
}
