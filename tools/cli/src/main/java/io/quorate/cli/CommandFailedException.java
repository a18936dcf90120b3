package io.quorate.cli;

/// A command refuses its task or cannot finish it. The user sees the message as one line, without a
/// stack trace.
public final class CommandFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CommandFailedException(String message) {
    super(message);
  }
}
