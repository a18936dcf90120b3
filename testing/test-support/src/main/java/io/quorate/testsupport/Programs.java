package io.quorate.testsupport;

import java.nio.file.Files;
import java.nio.file.Path;

/// Programs of others that system tests need. A missing one fails the test: a skipped test would
/// let a build pass that has tested less.
public final class Programs {
  private Programs() {}

  /// @param debianPackage which has the program
  public static void require(Path program, String debianPackage) {
    if (!Files.isExecutable(program)) {
      throw missing(program.toString(), debianPackage);
    }
  }

  public static AssertionError missing(String program, String debianPackage) {
    return new AssertionError(
        "%s is missing: install the Debian package %s, or run .ci/install"
            .formatted(program, debianPackage));
  }
}
