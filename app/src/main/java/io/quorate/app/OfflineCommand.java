package io.quorate.app;

import io.quorate.cli.Subcommand;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The base of commands that change the data of a stopped server. Its options have the names of the
/// server's flags.
abstract class OfflineCommand extends Subcommand {
  @Option(
      names = "--data-dir",
      required = true,
      paramLabel = "DIR",
      description = "Data directory of the server, which must be stopped.")
  private Path folder = Path.of("");

  @Option(
      names = "--wal-dir",
      paramLabel = "DIR",
      description = "Directory of the write-ahead log, if the server has this flag.")
  private @Nullable Path log;

  final Path folder() {
    return folder;
  }

  /// The existing directory of the write-ahead log.
  final Path log() {
    Path there = log == null ? folder.resolve("wal") : log;
    if (!Files.isDirectory(there)) {
      throw usageError("%s contains no server data".formatted(there));
    }
    return there;
  }
}
