package io.quorate.cli;

import java.io.IOException;
import java.io.PrintWriter;

/// Standard output cannot be written, so the result of a command is lost.
public final class OutputFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private static final int FAILED = 1;

  /// The exit code that shells report for the signal SIGPIPE.
  private static final int ABANDONED = 141;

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

  /// Prints the reason why there is no output, unless nobody wants it.
  ///
  /// @return the exit code
  public int report(String command, PrintWriter err) {
    if (abandoned) {
      return ABANDONED;
    }
    new LineWriter(err).println(command + ": " + getMessage());
    return FAILED;
  }
}
