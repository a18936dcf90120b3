package io.quorate.server.flags;

import java.util.List;

/// The action that a command line requests.
public sealed interface Invocation {
  /// Print [FlagHelp] and exit.
  record Help() implements Invocation {}

  /// Print the version and exit.
  record Version() implements Invocation {}

  /// Run a server. Each warning is a message about one flag or variable, to be logged once.
  record Serve(ServerFlags flags, List<String> warnings) implements Invocation {
    public Serve {
      warnings = List.copyOf(warnings);
    }
  }
}
