package io.quorate.app.archive;

import io.quorate.archive.store.ArchiveLibraries;
import io.quorate.archive.store.KeyFile;
import io.quorate.cli.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate archive key`.
@Command(
    name = "key",
    header = "Writes a new key for an archive.",
    description = {
      "",
      "Nothing can be restored without the file, so keep a copy outside of the cluster and of the archive."
    })
final class KeyCommand extends Subcommand {
  @Parameters(paramLabel = "FILE", description = "The key file.")
  private Path file = Path.of("");

  @Option(
      names = "--rotate",
      description =
          "Add a key to the file. New objects get this key, and the earlier keys stay for old objects.")
  private boolean rotates;

  @Override
  public Integer call() throws IOException {
    KeyFile keys = new KeyFile(file, ArchiveLibraries.load());
    if (rotates) {
      keys.rotate();
    } else {
      keys.create();
    }
    out()
        .printf(
            "%s key %s to %s. Keep a copy of the file: nothing can be restored without it.%n",
            rotates ? "Added" : "Wrote", Integer.toUnsignedString(keys.read().keyId()), file);
    return 0;
  }
}
