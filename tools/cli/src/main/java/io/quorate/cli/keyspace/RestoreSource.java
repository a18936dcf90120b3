package io.quorate.cli.keyspace;

import io.quorate.backup.Origin;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The keyspace in a file that a command has read, for output.
///
/// @param origin null if the file does not say it
/// @param revision the last one in the file
/// @param restoredAs the keyspace that gets the data
public record RestoreSource(
    String file, @Nullable OriginReport origin, long revision, long keys, String restoredAs) {
  @SuppressWarnings("exports") // the type is exported to the other commands
  public static RestoreSource of(
      Path file, Optional<Origin> origin, long revision, long keys, String restoredAs) {
    return new RestoreSource(
        file.toString(), origin.map(OriginReport::of).orElse(null), revision, keys, restoredAs);
  }

  public void print(PrintWriter out) {
    out.printf(
        "%s holds %s (revision %d, keys: %,d)%s.%n",
        file,
        origin == null ? Origin.UNKNOWN : origin.text(),
        revision,
        keys,
        origin != null && origin.keyspace().equals(restoredAs)
            ? ""
            : ", which becomes keyspace " + restoredAs);
  }
}
