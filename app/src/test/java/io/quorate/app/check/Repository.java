package io.quorate.app.check;

import java.nio.file.Files;
import java.nio.file.Path;

/// Files of this repository.
final class Repository {
  static final Path ROOT = root();
  static final Path EXAMPLES =
      ROOT.resolve("libraries/checker/src/main/resources/io/quorate/checker/example-histories");

  private Repository() {}

  private static Path root() {
    Path folder = Path.of("").toAbsolutePath();
    while (!Files.exists(folder.resolve("docs/testing.md"))) {
      folder = folder.getParent();
    }
    return folder;
  }
}
