package io.quorate.testsupport;

import java.nio.file.Path;

/// Holds what tests download or build once for all checkouts.
public final class UserCache {
  /// `${XDG_CACHE_HOME:-~/.cache}/quorate`, which may not exist yet.
  public static final Path FOLDER = caches().resolve("quorate");

  private UserCache() {}

  private static Path caches() {
    String given = System.getenv("XDG_CACHE_HOME");
    return given == null || given.isEmpty()
        ? Path.of(System.getProperty("user.home"), ".cache")
        : Path.of(given).toAbsolutePath();
  }
}
