package io.quorate.runtime.recovery;

/// How the copies of a group on two disks relate, by the writes that may have been acknowledged.
///
/// @param first what the first copy has that the second one lacks
/// @param second the reverse
public record Comparison(Surplus first, Surplus second) {
  public enum Relation {
    EQUAL,
    FIRST_CONTAINS_SECOND,
    SECOND_CONTAINS_FIRST,
    /// Each has writes that the other lacks.
    FORKED,
    /// Neither is known to contain the other, because snapshots have replaced their entries.
    UNKNOWN
  }

  /// The writes of one copy that another one lacks.
  public sealed interface Surplus {
    record None() implements Surplus {}

    /// @param atLeast 1 or more
    /// @param lastIndex of the last one
    record Some(int atLeast, long lastIndex) implements Surplus {}

    /// @param lastIndex no later entry is a write
    record Unknown(long lastIndex) implements Surplus {}
  }

  public Relation relation() {
    if (firstIsComplete()) {
      return first instanceof Surplus.None ? Relation.EQUAL : Relation.FIRST_CONTAINS_SECOND;
    }
    if (first instanceof Surplus.None) {
      return Relation.SECOND_CONTAINS_FIRST;
    }
    return first instanceof Surplus.Some && second instanceof Surplus.Some
        ? Relation.FORKED
        : Relation.UNKNOWN;
  }

  /// Whether no write is lost if the first copy replaces the second.
  public boolean firstIsComplete() {
    return second instanceof Surplus.None;
  }

  /// What each side has, for the operator.
  public String describe(String firstName, String secondName) {
    String ofFirst = describe(first, firstName, secondName);
    String ofSecond = describe(second, secondName, firstName);
    return switch (relation()) {
      case EQUAL -> "the same writes";
      case FIRST_CONTAINS_SECOND -> ofFirst;
      case SECOND_CONTAINS_FIRST -> ofSecond;
      case FORKED -> "forked: %s, and %s".formatted(ofFirst, ofSecond);
      case UNKNOWN -> "unknown: %s, and %s".formatted(ofFirst, ofSecond);
    };
  }

  private static String describe(Surplus surplus, String holder, String other) {
    return switch (surplus) {
      case Surplus.None() -> "%s has no write that %s lacks".formatted(holder, other);
      case Surplus.Some(int atLeast, long lastIndex) ->
          "%s has at least %d %s up to entry %d that %s lacks"
              .formatted(holder, atLeast, atLeast == 1 ? "write" : "writes", lastIndex, other);
      case Surplus.Unknown(long lastIndex) ->
          "%s may have writes up to entry %d that %s lacks".formatted(holder, lastIndex, other);
    };
  }
}
