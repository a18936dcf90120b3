package io.quorate.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class VerifyCommandTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--system=etcd --engine=raft",
        "--engine=paxos",
        "--faults=flood",
        "--faults=kill --endpoints=127.0.0.1:1",
        "--endpoints=a:b",
        "--duration=9s"
      })
  void an_invalid_option_is_reported_before_a_folder_is_created(String invalid) {
    Path save = folder.resolve("saved");
    StringWriter errors = new StringWriter();

    new CommandLine(new VerifyCommand())
        .setErr(new PrintWriter(errors))
        .execute(("--save=%s %s".formatted(save, invalid)).split(" "));

    assertThat(errors.toString()).startsWith(invalid.substring(0, invalid.indexOf('=')));
    assertThat(save).doesNotExist();
  }

  /// Logs and data of another trial would be taken for those of this one.
  @Test
  void a_folder_with_files_is_refused() throws Exception {
    Path earlier = Files.createFile(folder.resolve("node1.log"));
    StringWriter errors = new StringWriter();

    new CommandLine(new VerifyCommand())
        .setErr(new PrintWriter(errors))
        .execute("--save=" + folder);

    assertThat(errors.toString()).contains("is not empty");
    assertThat(earlier).isEmptyFile();
  }
}
