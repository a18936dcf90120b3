package io.quorate.verify;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Shows whether a trial has reached the storage of Quorate's servers.
///
/// @param snapshots that the servers have written
/// @param fetchedSnapshots that they have got from each other
/// @param stateFiles that they have in the end
/// @param repairs of a disk, or of a damaged file
record StorageActivity(long snapshots, long fetchedSnapshots, long stateFiles, long repairs) {
  private static final List<String> REPAIRS =
      List.of(
          "disk rebuild: done",
          "is fetched from another member",
          "were restored from an older copy",
          "is restored from what is left");

  /// @param folder has the logs and data directories of servers that have ended
  static StorageActivity in(Path folder) {
    try (Stream<Path> all = Files.walk(folder)) {
      List<Path> files = all.toList();
      List<Path> logs = files.stream().filter(file -> file.toString().endsWith(".log")).toList();
      return new StorageActivity(
          lines(logs, List.of("snapshot taken")), lines(logs, List.of("got a snapshot")),
          files.stream().filter(file -> file.toString().endsWith(".state")).count(),
              lines(logs, REPAIRS));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the logs in " + folder, e);
    }
  }

  private static long lines(List<Path> logs, List<String> phrases) throws IOException {
    long count = 0;
    for (Path log : logs) {
      try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
        count += lines.filter(line -> phrases.stream().anyMatch(line::contains)).count();
      }
    }
    return count;
  }

  String sentence() {
    return "Storage: %,d snapshots written, %,d fetched, %,d state files in the end, %,d repairs."
        .formatted(snapshots, fetchedSnapshots, stateFiles, repairs);
  }
}
