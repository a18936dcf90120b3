package io.quorate.cli;

import java.io.IOException;

/// Standard output cannot be written, so the result of a command is lost.
public final class OutputFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean abandoned;

  /// @param abandoned whether the reader of the output has ended, as `head` does
  OutputFailedException(IOException cause, boolean abandoned) {
    super("cannot write to standard output: " + cause.getMessage(), cause);
    this.abandoned = abandoned;
  }

  /// Whether the reader has ended. It has all that it wanted, so this is no error.
  public boolean isAbandoned() {
    return abandoned;
  }
}
