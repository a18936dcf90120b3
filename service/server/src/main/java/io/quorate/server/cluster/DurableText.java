package io.quorate.server.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/// Writes the text files of a data directory, and waits until they are on the disk.
public final class DurableText {
  private DurableText() {}

  public static void replace(Path file, List<String> lines) throws IOException {
    Files.write(file, lines, UTF_8);
    syncWithFolder(file);
  }

  public static void append(Path file, List<String> lines) throws IOException {
    Files.write(file, lines, UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    syncWithFolder(file);
  }

  private static void syncWithFolder(Path file) throws IOException {
    for (Path path : List.of(file, file.toAbsolutePath().resolveSibling("."))) {
      try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
        channel.force(true);
      }
    }
  }
}
