package io.quorate.grpc;

/// Limits the descriptions of errors. They may quote a request, and no account is charged for them.
public final class ErrorText {
  private static final int LENGTH_MAX = 4000;

  private ErrorText() {}

  /// Leaves out the middle of a text that is too long.
  public static String shortened(String description) {
    return description.length() <= LENGTH_MAX
        ? description
        : description.substring(0, LENGTH_MAX / 2)
            + " ... "
            + description.substring(description.length() - LENGTH_MAX / 4);
  }
}
