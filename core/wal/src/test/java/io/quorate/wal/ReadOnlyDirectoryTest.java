package io.quorate.wal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadOnlyDirectoryTest {
  @TempDir private Path directory;
  @TempDir private Path scratch;

  private static String text(DiskFile file) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(100);
    file.read(bytes, 0);
    return UTF_8.decode(bytes.flip()).toString();
  }

  @Test
  void its_users_see_their_changes_and_the_directory_does_not() throws IOException {
    Files.writeString(directory.resolve("a"), "first");
    Files.writeString(directory.resolve("b"), "second");
    try (ReadOnlyDirectory opened = ReadOnlyDirectory.open(directory, scratch)) {
      Disk disk = opened.disk();
      DiskFile reader = disk.open("a");
      DiskFile deleted = disk.open("b");
      try (DiskFile writer = disk.open("a")) {
        writer.write(UTF_8.encode("ST!"), 3);
      }
      disk.rename("a", "c");
      disk.delete("b");
      disk.create("d").write(UTF_8.encode("new"), 0);

      assertThat(disk.list()).containsExactly("c", "d");
      assertThat(text(reader)).isEqualTo("firST!").isEqualTo(text(disk.open("c")));
      assertThat(text(deleted)).isEqualTo("second");
      assertThat(text(disk.open("d"))).isEqualTo("new");
      assertThatThrownBy(() -> disk.open("b")).isInstanceOf(NoSuchFileException.class);
    }
    assertThat(directory.toFile().list()).containsExactlyInAnyOrder("a", "b");
    assertThat(directory.resolve("a")).hasContent("first");
    assertThat(scratch).isEmptyDirectory();
  }

  @Test
  void it_excludes_a_node_and_a_node_excludes_it() throws IOException {
    try (FileDisk _ = FileDisk.open(directory)) {
      assertThatThrownBy(() -> ReadOnlyDirectory.open(directory, scratch))
          .isInstanceOf(DirectoryInUseException.class);
    }
    try (ReadOnlyDirectory _ = ReadOnlyDirectory.open(directory, scratch)) {
      assertThatThrownBy(() -> FileDisk.open(directory))
          .isInstanceOf(DirectoryInUseException.class);
    }
    FileDisk.open(directory).close();
  }
}
