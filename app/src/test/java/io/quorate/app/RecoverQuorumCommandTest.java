package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.StandardOutput;
import io.quorate.testkit.LocalCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Wrong and damaged directories. `LostQuorumProcessTest` recovers a cluster.
class RecoverQuorumCommandTest {
  @TempDir private Path folder;
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  @Test
  void wrong_directories_are_named() {
    Path own = data("own");
    Path other = data("other");
    assertThat(recover(own, other)).isEqualTo(1);
    assertThat(printed.toString(UTF_8))
        .contains("refused: %s has the data of another cluster".formatted(other))
        .doesNotContain("\tat ");
    assertThat(recover(own, own)).isEqualTo(64);
    assertThat(printed.toString(UTF_8))
        .contains("--compare %s is the directory of --data-dir".formatted(own));
    assertThat(recover(own, folder.resolve("none"))).isEqualTo(64);
    assertThat(printed.toString(UTF_8)).contains("none contains no server data");
  }

  @Test
  void the_logs_of_a_compared_directory_are_shown_whether_or_not_they_are_longer()
      throws IOException {
    Path newer = data("newer");
    Path older = folder.resolve("older");
    try (Stream<Path> files = Files.walk(newer)) {
      for (Path file : files.toList()) {
        Files.copy(file, older.resolve(newer.relativize(file)));
      }
    }
    data("newer"); // another election lengthens the logs

    assertThat(recover(newer, older)).isZero();
    List<String> newerFirst = logsOfClusterState();
    assertThat(printed.toString(UTF_8)).contains("For comparison, " + older);
    assertThat(newerFirst).hasSize(2).doesNotHaveDuplicates();

    assertThat(recover(older, newer)).isEqualTo(1);
    assertThat(printed.toString(UTF_8)).contains(newer + " has a longer log");
    assertThat(logsOfClusterState()).isEqualTo(newerFirst.reversed());
  }

  private List<String> logsOfClusterState() {
    return printed
        .toString(UTF_8)
        .lines()
        .filter(line -> line.startsWith("  cluster state:"))
        .toList();
  }

  @Test
  void a_single_server_goes_on_with_what_is_left_of_its_log() throws IOException {
    Path data = data("own");
    Files.delete(data.resolve("wal/manifest"));
    assertThat(run("recover-quorum", "--data-dir=" + data, "--yes")).isZero();
    assertThat(printed.toString(UTF_8))
        .contains("The data are damaged")
        .contains("wal/manifest")
        .contains("keyspace default: last entry");
    assertThat(run("recover-quorum", "--data-dir=" + data)).isEqualTo(1);
    assertThat(printed.toString(UTF_8)).contains("start this server instead of recovering");
  }

  private Path data(String name) {
    Path data = folder.resolve(name);
    LoneServer.start(data, LocalCluster.freePorts(1).getFirst()).close();
    return data;
  }

  private int recover(Path own, Path other) {
    return run("recover-quorum", "--data-dir=" + own, "--compare=" + other, "--force");
  }

  private int run(String... arguments) {
    printed.reset();
    return QuorateCommand.run(
        new StandardOutput(printed, UTF_8, () -> false),
        new PrintWriter(printed, true, UTF_8),
        arguments);
  }
}
