package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.checker.HistoryRecorder;
import io.quorate.checker.Nil;
import io.quorate.testkit.CheckFailedException;
import io.quorate.testkit.RecordedClients;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What is left of a test, or a demo, that has failed.
class RecordedHistoryTest {
  @Test
  void the_command_in_a_failed_check_reproduces_the_violation() throws IOException {
    HistoryRecorder history = new HistoryRecorder(() -> 0);
    long one = history.newProcess();
    long other = history.newProcess();
    history.call(one, "put", List.of("r1", "a \"b\" \\ \n\u00e9"));
    history.call(other, "put", List.of("r2", "v2"));
    history.ok(one, "put", Nil.NIL);
    history.unknown(other, "put");
    history.call(one, "get", "r1");
    history.failed(one, "get");
    history.call(one, "get", "r1");
    history.ok(one, "get", "a \"b\" \\ \n\u00e9");
    history.call(one, "get", "r1");
    history.ok(one, "get", Nil.NIL);

    CheckFailedException failure =
        catchThrowableOfType(
            CheckFailedException.class, () -> RecordedClients.requireLinearizable(history));
    String message = String.valueOf(failure.getMessage());
    List<String> command = List.of(message.substring(message.indexOf("quorate check ")).split(" "));
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said, true);
    int exitCode =
        QuorateCommand.run(out, out, command.subList(1, command.size()).toArray(String[]::new));
    assertThat(exitCode).isOne();
    assertThat(said.toString()).contains("violated", "4 operations", "get r1 -> nil");
    Files.delete(Path.of(command.getLast()));
  }
}
