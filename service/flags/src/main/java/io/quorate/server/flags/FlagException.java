package io.quorate.server.flags;

import java.nio.file.Path;

/// An invalid command line or environment variable. The message is a single line that contains the
/// flag, its value and the allowed values.
public final class FlagException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public FlagException(String message) {
    super(message);
  }

  /// The same complaint about settings in a file.
  FlagException in(Path file) {
    return new FlagException("%s: %s".formatted(file, getMessage()));
  }
}
