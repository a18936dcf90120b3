package io.quorate.bytes;

/// An error in this software: something has happened that must never happen. The replica stops,
/// because the others tolerate a stopped node, but not one with wrong data. The message contains
/// the values that are needed to understand the error.
public final class InvariantViolation extends RuntimeException {
  private static final long serialVersionUID = 1;

  public InvariantViolation(String message) {
    super(message);
  }

  /// Throws unless `holds`.
  @SuppressWarnings("AnnotateFormatMethod") // the annotation would be a dependency
  public static void unless(boolean holds, String format, Object... values) {
    if (!holds) {
      throw new InvariantViolation(format.formatted(values));
    }
  }
}
