package io.quorate.cli.operate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.PasswordPrompt;
import io.quorate.cli.StandardStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Where the new password of a user comes from.
///
/// @param prompt is present if both the input and the output are a terminal
/// @param isTyped whether the input is a terminal
record PasswordInput(Optional<PasswordPrompt> prompt, boolean isTyped, InputStream input) {
  static PasswordInput ofProcess() {
    return new PasswordInput(
        PasswordPrompt.ofProcess(), StandardStream.INPUT.isTerminal(), System.in);
  }

  /// @param interactive whether to ask if there is a terminal
  /// @throws IllegalArgumentException if there is no password
  String read(String user, boolean interactive) throws IOException {
    if (!interactive || !isTyped) {
      String line = new BufferedReader(new InputStreamReader(input, UTF_8)).readLine();
      return required(line, "missing password for user '%s' on standard input", user);
    }
    PasswordPrompt terminal =
        required(
            prompt.orElse(null),
            "cannot ask for the password of user '%s', because the output is not a terminal: use"
                + " --interactive=false to read it from standard input",
            user);
    String password = ask(terminal, "Password of %s: ".formatted(user), user);
    if (!password.equals(ask(terminal, "Again, to confirm it: ", user))) {
      throw new IllegalArgumentException("the passwords differ");
    }
    return password;
  }

  private static String ask(PasswordPrompt terminal, String question, String user) {
    return String.valueOf(required(terminal.ask(question), "missing password for user '%s'", user));
  }

  private static <T> T required(@Nullable T value, String message, String user) {
    if (value == null) {
      throw new IllegalArgumentException(message.formatted(user));
    }
    return value;
  }
}
