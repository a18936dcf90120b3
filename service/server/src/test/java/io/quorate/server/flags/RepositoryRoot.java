package io.quorate.server.flags;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Where generated documents are.
final class RepositoryRoot {
  private RepositoryRoot() {}

  /// The nearest parent directory whose `pom.xml` has modules.
  static Path find() throws IOException {
    Path start = Path.of(System.getProperty("quorate.root", "")).toAbsolutePath().normalize();
    for (Path folder = start; folder != null; folder = folder.getParent()) {
      Path pom = folder.resolve("pom.xml");
      if (Files.exists(pom) && Files.readString(pom).contains("<modules>")) {
        return folder;
      }
    }
    throw new IllegalStateException("no folder above " + start + " has a pom.xml with modules");
  }
}
