package io.quorate.protocol.zab;

import java.util.Comparator;

/// Identifies a transaction and its place in the order of all. Written like `2/1`.
///
/// @param epoch of the primary that has broadcast the transaction
/// @param counter counts the transactions of that primary, from 1
public record Zxid(long epoch, long counter) implements Comparable<Zxid> {
  /// Before all transactions. The last one of an empty history.
  public static final Zxid NONE = new Zxid(0, 0);

  private static final Comparator<Zxid> ORDER =
      Comparator.comparingLong(Zxid::epoch).thenComparingLong(Zxid::counter);

  @Override
  public int compareTo(Zxid other) {
    return ORDER.compare(this, other);
  }

  public boolean isAfter(Zxid other) {
    return compareTo(other) > 0;
  }

  /// The one after this if the primary of an epoch goes on here.
  Zxid next(long inEpoch) {
    return new Zxid(inEpoch, inEpoch == epoch ? counter + 1 : 1);
  }

  @Override
  public String toString() {
    return epoch + "/" + counter;
  }
}
