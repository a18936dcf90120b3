package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Program;
import io.quorate.cli.StandardOutput;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;

/// What a command line has printed, and its exit code.
record CommandRun(int code, String out, String err) {
  /// @param line words with spaces between them
  static CommandRun of(Program program, String line) {
    return of(program, line, new StringWriter());
  }

  /// @param err gets the messages while the command runs
  static CommandRun of(Program program, String line, StringWriter err) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int code =
        QuorateCommand.run(
            program,
            new StandardOutput(out, UTF_8, () -> false),
            new PrintWriter(err, true),
            line.split(" ", -1));
    return new CommandRun(code, out.toString(UTF_8), err.toString());
  }

  static CommandRun of(String line) {
    return of(Program.QUORATE, line);
  }

  /// The output of a command that must succeed.
  String result() {
    assertThat(code).as(err).isZero();
    return out;
  }
}
