package io.quorate.server.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// From which backup the data of a founder were restored. The founders of a cluster must begin with
/// equal data, so they compare this when they meet. A text file in the data directory has it.
///
/// @param file the name of the backup, for people
/// @param content identifies the restored data: the revision, and a checksum of all keys, leases
///   and users
public record RestoredFrom(String file, String content) {
  /// In the data directory.
  public static final String FILE = "restored-from.txt";

  private static final int NAME_MAX = 60;

  public RestoredFrom {
    file = file.length() > NAME_MAX ? file.substring(file.length() - NAME_MAX) : file;
  }

  /// Empty if the server was not restored, or by an earlier release.
  public static Optional<RestoredFrom> read(Path dataFolder) {
    try {
      List<String> lines = Files.readAllLines(dataFolder.resolve(FILE), UTF_8);
      return lines.size() < 2
          ? Optional.empty()
          : Optional.of(new RestoredFrom(lines.get(0), lines.get(1)));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void writeTo(Path dataFolder) throws IOException {
    Files.write(dataFolder.resolve(FILE), List.of(file, content), UTF_8);
  }

  boolean hasSameContentAs(RestoredFrom other) {
    return content.equals(other.content);
  }

  @Override
  public String toString() {
    return "%s (%s)".formatted(file, content);
  }
}
