package io.quorate.bench.histories;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.check.CheckCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// `quorate bench histories`, in the eyes of `quorate check`.
class HistoriesCommandTest {
  private static final int HOLDS = 0;
  private static final int VIOLATED = 1;

  @TempDir private Path folder;
  private final StringWriter err = new StringWriter();

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5})
  void a_history_is_violated_only_if_requested(int values) {
    make("--total=2000", "--values=" + values);
    assertThat(check()).isEqualTo(HOLDS);
    make("--total=2000", "--values=" + values, "--violated");
    assertThat(check()).isEqualTo(VIOLATED);
    assertThat(err.toString()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"register", "set", "fifo-queue", "mutex"})
  void generated_histories_of_all_objects_are_linearizable(String object) {
    make("--object=" + object, "--total=300", "--writes=50", "--unknown=2");
    assertThat(check("linearizable:" + object)).isEqualTo(HOLDS);
    assertThat(err.toString()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"txn", "txn-registers"})
  void generated_transactions_are_strictly_serializable(String object) {
    make("--object=" + object, "--total=300", "--writes=90");
    assertThat(check("strict-serializable:txn")).isEqualTo(HOLDS);
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void a_violated_history_needs_enough_operations() {
    make("--total=10", "--violated");
    assertThat(err.toString()).contains("--violated needs more operations");
  }

  private void make(String... options) {
    execute(new HistoriesCommand(), options);
  }

  private int check() {
    return check("linearizable:register");
  }

  private int check(String model) {
    return execute(new CheckCommand(), "--model=" + model);
  }

  private int execute(Object command, String... options) {
    String file = folder.resolve("h.edn").toString();
    return new CommandLine(command)
        .setOut(new PrintWriter(new StringWriter()))
        .setErr(new PrintWriter(err, true))
        .execute(Stream.concat(Stream.of(options), Stream.of(file)).toArray(String[]::new));
  }
}
