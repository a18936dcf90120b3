package io.quorate.cli.operate;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// A program that a command runs for its user, with the same standard streams.
final class ChildProcess {
  /// What Java says about a program that cannot be started, around the reason.
  private static final Pattern SYSTEM_CALL =
      Pattern.compile("^.* error[:=] ?\\d+[, (]+(.*?)\\)? *$");

  private ChildProcess() {}

  /// Runs a program until it ends. An interrupt of this thread terminates the program.
  ///
  /// @param variables for its environment
  /// @return its exit code
  /// @throws IOException if it cannot be started
  static int run(List<String> command, Map<String, String> variables) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    builder.environment().putAll(variables);
    Process process = start(builder);
    while (true) {
      try {
        return process.waitFor();
      } catch (InterruptedException _) {
        process.destroy();
      }
    }
  }

  private static Process start(ProcessBuilder builder) throws IOException {
    try {
      return builder.start();
    } catch (IOException e) {
      throw new IOException(
          "cannot run '%s': %s"
              .formatted(
                  builder.command().getFirst(),
                  SYSTEM_CALL.matcher(String.valueOf(e.getMessage())).replaceFirst("$1")),
          e);
    }
  }
}
