package io.quorate.cli;

import java.io.Console;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Asks for a password on a terminal, which does not show the answer.
public interface PasswordPrompt {
  /// @return null at the end of the input
  char @Nullable [] ask(String question);

  /// The terminal of this process. Absent unless both the input and the output are one.
  static Optional<PasswordPrompt> ofProcess() {
    return Optional.ofNullable(System.console())
        .filter(Console::isTerminal)
        .map(console -> question -> console.readPassword("%s", question));
  }
}
