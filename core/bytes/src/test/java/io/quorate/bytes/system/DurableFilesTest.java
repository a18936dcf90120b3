package io.quorate.bytes.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
  @TempDir private Path folder;

  @Test
  void a_failed_replacement_leaves_only_the_old_file() throws IOException {
    Path file = Files.writeString(folder.resolve("a"), "old");
    DurableFiles.Content failing =
        out -> {
          out.write(1);
          throw new IOException("full");
        };
    assertThatIOException()
        .isThrownBy(() -> DurableFiles.replace(file, folder.resolve("b"), failing));
    assertThat(file).hasContent("old");
    assertThat(folder.resolve("b")).doesNotExist();
  }

  @Test
  void the_temporary_file_of_a_crash_passes_on_neither_content_nor_permissions()
      throws IOException {
    Path file = folder.resolve("a");
    Files.writeString(DurableFiles.temporaryOf(file), "left by a crash");
    DurableFiles.replace(file, List.of("new"), DurableFiles.permissions(file, "rw-------"));
    assertThat(file).hasContent("new");
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void each_change_syncs_the_content_and_then_the_folder() throws IOException {
    try (Recording syncs = new Recording()) {
      syncs.enable("jdk.FileForce").withoutThreshold();
      syncs.start();
      DurableFiles.replace(folder.resolve("a"), List.of("1"));
      DurableFiles.append(folder.resolve("a"), List.of("2"));
      syncs.dump(folder.resolve("syncs"));
    }
    assertThat(folder.resolve("a")).hasContent("1\n2");
    assertThat(RecordingFile.readAllEvents(folder.resolve("syncs")))
        .map(sync -> Path.of(sync.getString("path")).normalize())
        .containsSubsequence(folder.resolve("a.part"), folder, folder.resolve("a"), folder);
  }
}
