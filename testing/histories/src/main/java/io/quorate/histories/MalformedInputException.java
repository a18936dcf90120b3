package io.quorate.histories;

/// A file that is not a valid history.
public final class MalformedInputException extends Exception {
  private static final long serialVersionUID = 1L;

  /// Values from the file can be long, but messages are short.
  private static final int LENGTH_MAX = 200;

  MalformedInputException(int line, String reason) {
    super("line %d: %s".formatted(line, shown(reason)));
  }

  MalformedInputException(String reason) {
    super(shown(reason));
  }

  private static String shown(String reason) {
    return reason.length() <= LENGTH_MAX ? reason : reason.substring(0, LENGTH_MAX) + "...";
  }
}
