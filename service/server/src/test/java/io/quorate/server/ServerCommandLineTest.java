package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerCommandLineTest {
  @TempDir private Path folder;

  @Test
  void a_server_does_not_begin_an_empty_cluster_beside_incomplete_data_of_etcd()
      throws IOException {
    Files.createDirectories(folder.resolve("member/wal"));
    List<String> urls = FreePorts.find(2).stream().map(port -> "http://127.0.0.1:" + port).toList();
    List<String> flags =
        List.of(
            "--data-dir=" + folder,
            "--listen-client-urls=" + urls.get(0),
            "--advertise-client-urls=" + urls.get(0),
            "--listen-peer-urls=" + urls.get(1));
    assertThat(ServerCommandLine.run(flags, Map.of(), _ -> {}, System.out, System.err)).isOne();
    assertThat(folder.resolve("wal")).doesNotExist();
  }
}
