package io.quorate.checker.transaction;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// One access of a transaction to one key.
///
/// @param value what the step wrote, appended or read. [io.quorate.checker.Nil#NIL] if there was
///   nothing to read, and for a read without an answer
@API(status = STABLE)
public record Step(Kind kind, Object key, Object value) {
  /// A key is either written or appended to. A read of a key with appends returns the list of all
  /// appended values.
  public enum Kind {
    READ("r"),
    WRITE("w"),
    APPEND("append");

    private final String word;

    Kind(String word) {
      this.word = word;
    }

    /// The name in recorded histories.
    public String word() {
      return word;
    }
  }

  public static Step read(Object key, Object value) {
    return new Step(Kind.READ, key, value);
  }

  public static Step write(Object key, Object value) {
    return new Step(Kind.WRITE, key, value);
  }

  public static Step append(Object key, Object value) {
    return new Step(Kind.APPEND, key, value);
  }

  @Override
  public String toString() {
    return "%s %s %s".formatted(kind.word, key, value);
  }
}
