package io.quorate.server;

import io.quorate.server.flags.LogOptions;

/// Configures logging as the flags demand. Implemented by the program that contains the server,
/// because it chooses the logging library.
@FunctionalInterface
public interface LogSetup {
  void configure(LogOptions options);
}
