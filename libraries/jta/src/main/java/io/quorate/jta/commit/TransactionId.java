package io.quorate.jta.commit;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The id of a transaction. It is never used again.
///
/// Databases show it as text with at most 58 characters, so that it can be the global part of an XA
/// id.
///
/// @param log the random id of the decision log. A branch of another log is not ours to finish
/// @param owner the random id under which a coordinator may decide; see [DecisionLog]
/// @param number counts the transactions of the owner
public record TransactionId(long log, long owner, long number)
    implements Comparable<TransactionId> {
  private static final Pattern FORM =
      Pattern.compile("quorate-([0-9a-f]{16})-([0-9a-f]{16})-([0-9a-f]{1,16})");

  /// Reads what [#toString] writes; empty if it is something else.
  public static Optional<TransactionId> parse(String text) {
    Matcher matcher = FORM.matcher(text);
    return matcher.matches()
        ? Optional.of(
            new TransactionId(
                Long.parseUnsignedLong(matcher.group(1), 16),
                Long.parseUnsignedLong(matcher.group(2), 16),
                Long.parseUnsignedLong(matcher.group(3), 16)))
        : Optional.empty();
  }

  /// The one that this owner has begun after this one.
  public TransactionId next() {
    return new TransactionId(log, owner, number + 1);
  }

  @Override
  public int compareTo(TransactionId other) {
    int byOwner = Long.compareUnsigned(owner, other.owner);
    return byOwner == 0 ? Long.compare(number, other.number) : byOwner;
  }

  @Override
  public String toString() {
    HexFormat hex = HexFormat.of();
    return String.join(
        "-", "quorate", hex.toHexDigits(log), hex.toHexDigits(owner), Long.toHexString(number));
  }
}
