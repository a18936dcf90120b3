package io.quorate.verify.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.FileDisk;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultyFileTest {
  @TempDir private Path folder;

  @Test
  void a_loss_of_power_may_undo_what_was_not_synced() throws Exception {
    Path path = folder.resolve("file");
    Random random = new Random(1);
    Set<String> seen = new TreeSet<>();
    try (FileChannel file =
        FaultyFile.open(
            path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      for (int i = 0; i < 30; i++) {
        write(file, "synced");
        file.force(false);
        write(file, "newer!");

        UnsyncedWrites.lose(random);

        seen.add(Files.readString(path));
      }
    }
    assertThat(seen).containsExactly("newer!", "synced");
  }

  private static void write(FileChannel file, String text) throws Exception {
    assertThat(file.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)), 0))
        .isEqualTo(text.length());
  }

  @Test
  void the_log_of_a_server_opens_its_files_through_the_agent() throws Exception {
    try (InputStream content = FileDisk.class.getResourceAsStream("FileDisk.class")) {
      byte[] changed =
          new CallReplacement()
              .transform(
                  FileDisk.class.getClassLoader(),
                  FileDisk.class.getName().replace('.', '/'),
                  null,
                  null,
                  content.readAllBytes());

      assertThat(new String(changed, StandardCharsets.ISO_8859_1))
          .contains("io/quorate/verify/agent/FaultyFile");
    }
  }
}
