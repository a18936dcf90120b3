package io.quorate.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.app.Main;
import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.histories.HistoryFile;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `quorate check` in a process of its own, whose memory can be small.
@SystemTest
class CheckProcessTest {
  private static final int OPERATIONS = 400_000;
  private static final String MEGABYTES = "24";

  @TempDir private Path folder;

  @Test
  void a_history_that_exceeds_the_heap_is_undecided_with_the_number_of_operations_read()
      throws Exception {
    List<String> command = Quorate.java(Main.class.getName(), "-Xmx" + MEGABYTES + "m");
    command.addAll(List.of("check", "--model", "linearizable:register", history().toString()));
    Child.Result check = Child.of(command).separateErrors().run();
    assertThat(check.exitCode()).as(check.output()).isEqualTo(2);
    assertThat(check.output())
        .contains("undecided")
        .containsPattern(
            "maximum heap of [0-9]+ MB, which [1-9][0-9]*,[0-9]{3} operations have filled")
        .contains("QUORATE_JAVA_OPTS=-Xmx");
  }

  @Test
  void file_names_are_printed_correctly_in_the_c_locale() throws Exception {
    String launcher = System.getProperty("quorate.launcher");
    assumeTrue(launcher != null, "skipped: only the launcher sets the locale");
    String script =
        """
        name=$(printf '\\345\\216\\206.edn')
        echo '{:process 1, :type :invoke, :f :read}' >"$name"
        exec "$0" check --model linearizable:register "$name"
        """;
    Child shell = Quorate.process(List.of("sh", "-c", script, launcher)).in(folder);
    assertThat(shell.variable("LC_ALL", "C").runChecked()).contains("历.edn");
  }

  /// A history is often short, and then the start takes most of the time.
  @Test
  void a_check_loads_neither_the_log_nor_a_server() throws Exception {
    List<String> command = Quorate.java(Main.class.getName(), "-Xlog:class+load");
    command.addAll(List.of("check", "--model", "linearizable:register", shortHistory().toString()));
    assertThat(Child.of(command).run().output())
        .contains("holds", HistoryFile.class.getName())
        .doesNotContain("ch.qos.logback", "io.quorate.server.ServerCommandLine");
  }

  @Test
  void only_long_histories_get_the_optimising_compiler() throws Exception {
    String launcher = System.getProperty("quorate.launcher");
    assumeTrue(launcher != null, "skipped: the launcher chooses the options of the JVM");
    Path large = folder.resolve("large.edn");
    try (RandomAccessFile file = new RandomAccessFile(large.toFile(), "rw")) {
      file.setLength(32 << 20);
    }
    String small = shortHistory().toString();
    assertThat(flags(launcher)).containsPattern("TieredStopAtLevel += 1 ");
    assertThat(flags(launcher, small)).containsPattern("TieredStopAtLevel += 1 ");
    assertThat(flags(launcher, small, large.toString()))
        .containsPattern("TieredStopAtLevel += 4 ")
        .containsPattern("UseParallelGC += true ");
  }

  private static String flags(String launcher, String... files) throws Exception {
    return Quorate.process(List.of(launcher, "check", "--explain", "pram"))
        .arguments(files)
        .variable("QUORATE_JAVA_OPTS", "-XX:+PrintFlagsFinal")
        .run()
        .output();
  }

  private Path shortHistory() throws IOException {
    return Files.writeString(
        folder.resolve("short.edn"), "{:process 1, :type :invoke, :f :read}\n");
  }

  private Path history() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int i = 1; i <= OPERATIONS; i++) {
      for (String type : List.of("invoke", "ok")) {
        text.append("{:process 1, :type :")
            .append(type)
            .append(", :f :write, :value ")
            .append(i)
            .append("}\n");
      }
    }
    return Files.writeString(folder.resolve("long.edn"), text);
  }
}
