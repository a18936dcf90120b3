package io.quorate.server.members.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bytes.system.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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
  private static final Pattern FOUNDER = Pattern.compile("(.+)=([0-9a-f]{1,16})");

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

  /// @param founders their ids by name
  public void writeTo(Path dataFolder, Map<String, Long> founders) throws IOException {
    List<String> lines = new ArrayList<>(List.of(file, content));
    founders.forEach((name, id) -> lines.add(name + "=" + Long.toHexString(id)));
    DurableFiles.replace(dataFolder.resolve(FILE), lines);
  }

  /// The ids of the founders by name. The flags of the server may name others. Empty if the file
  /// does not have them.
  public static Optional<Map<String, Long>> founders(Path dataFolder) throws IOException {
    Map<String, Long> founders = new TreeMap<>();
    Files.readAllLines(dataFolder.resolve(FILE), UTF_8).stream()
        .skip(2)
        .map(FOUNDER::matcher)
        .filter(Matcher::matches)
        .forEach(line -> founders.put(line.group(1), Long.parseUnsignedLong(line.group(2), 16)));
    return founders.isEmpty() ? Optional.empty() : Optional.of(founders);
  }

  boolean hasSameContentAs(RestoredFrom other) {
    return content.equals(other.content);
  }

  @Override
  public String toString() {
    return "%s (%s)".formatted(file, content);
  }
}
