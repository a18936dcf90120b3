package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReasonTest {
  @TempDir private Path folder;

  @Test
  void the_error_for_an_unusable_directory_contains_its_path_and_the_reason() throws IOException {
    Path file = Files.createFile(folder.resolve("file"));
    FileSystemException cause =
        catchThrowableOfType(
            FileSystemException.class, () -> Files.createDirectories(file.resolve("wal")));

    assertThat(Reason.of(new UncheckedIOException("cannot use it", cause)))
        .isEqualTo("cannot use it: %s: Not a directory".formatted(file.resolve("wal")));
  }

  @Test
  void an_exception_without_its_own_message_has_that_of_its_cause() {
    assertThat(Reason.of(new UncheckedIOException(new NoSuchFileException("missing"))))
        .isEqualTo("missing: no such file or directory");
  }

  @Test
  void the_root_cause_is_not_repeated() {
    assertThat(Reason.of(new UncheckedIOException("disk: no space", new IOException("no space"))))
        .isEqualTo("disk: no space");
  }
}
