package io.quorate.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerCommandLineTest {
  @TempDir private Path folder;

  @Test
  void a_server_does_not_begin_an_empty_cluster_beside_the_data_of_etcd() throws IOException {
    Files.createDirectories(folder.resolve("member/wal"));
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    assertThat(
            ServerCommandLine.run(
                List.of("--data-dir=" + folder),
                Map.of(),
                _ -> {},
                System.out,
                new PrintStream(err)))
        .isEqualTo(64);
    assertThat(err.toString(UTF_8))
        .startsWith("quorate server: %s has the data of an etcd server.".formatted(folder))
        .contains("quorate restore " + folder);
    assertThat(folder.resolve("wal")).doesNotExist();
  }
}
