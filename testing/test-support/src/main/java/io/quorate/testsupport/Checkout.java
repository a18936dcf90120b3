package io.quorate.testsupport;

import java.nio.file.Files;
import java.nio.file.Path;

/// The files of this repository, for tests that read documents or sources.
public final class Checkout {
  /// The nearest folder with the launcher, from the working directory upwards.
  public static final Path ROOT = root();

  private Checkout() {}

  private static Path root() {
    for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
      if (Files.isRegularFile(folder.resolve("quorate"))) {
        return folder;
      }
    }
    throw new IllegalStateException("the working directory is not in a checkout");
  }
}
