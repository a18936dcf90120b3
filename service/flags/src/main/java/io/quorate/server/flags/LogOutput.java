package io.quorate.server.flags;

import java.nio.file.Path;

/// A destination of the server's log.
public sealed interface LogOutput {
  record StandardError() implements LogOutput {}

  record StandardOutput() implements LogOutput {}

  /// A file to which the server appends.
  record AppendTo(Path file) implements LogOutput {}
}
