package io.quorate.app;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.bytes.system.Child;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.ListedRelease;
import io.quorate.testsupport.UserCache;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/// A release of `surface/releases.txt`, built by its own launcher, with AOT caches.
///
/// The first use builds it, which takes a minute or two, and keeps it in
/// `${XDG_CACHE_HOME:-~/.cache}/quorate/releases/COMMIT`. That folder gets its name when the build
/// is complete, so an interrupted build is never used. A file lock makes other processes wait.
public final class ReleaseBuild {
  private static final String LAUNCHER = "quorate-as-built";

  /// The launcher of a checkout builds if a source seems newer, as it may in a copy of the cache.
  private static final String LAUNCHER_SCRIPT =
      """
      #!/bin/sh
      QUORATE_BUILD=no exec "${0%/*}/quorate" "$@"
      """;

  private final Path folder;

  private ReleaseBuild(Path folder) {
    this.folder = folder;
  }

  /// The release before the present work.
  public static ReleaseBuild previous() throws IOException {
    return of(ListedRelease.previous().number());
  }

  /// @param number such as `0.3`
  public static ReleaseBuild of(String number) throws IOException {
    return of(ListedRelease.of(number), Checkout.ROOT, UserCache.FOLDER.resolve("releases"));
  }

  /// Synchronized because a file lock does not make the threads of one process wait.
  static synchronized ReleaseBuild of(ListedRelease release, Path repository, Path cache)
      throws IOException {
    Path folder = Files.createDirectories(cache).resolve(release.commit());
    try (FileChannel file =
            FileChannel.open(cache.resolve(release.commit() + ".lock"), CREATE, WRITE);
        var _ = file.lock()) {
      if (Files.notExists(folder)) {
        build(release, repository, folder);
      }
      // Renews the AOT caches if the JDK has changed.
      run(folder, "env", "QUORATE_BUILD=record", "./quorate", "--help");
    }
    return new ReleaseBuild(folder);
  }

  /// The command `quorate` of this release. It never builds.
  public Path launcher() {
    return folder.resolve(LAUNCHER);
  }

  /// The command that starts a server of this release.
  public List<String> serverCommand() {
    return List.of(launcher().toString(), "server");
  }

  private static void build(ListedRelease release, Path repository, Path folder)
      throws IOException {
    requireCommit(release, repository);
    String prefix = release.commit() + ".building";
    try (DirectoryStream<Path> left = Files.newDirectoryStream(folder.getParent(), prefix + "*")) {
      left.forEach(LocalCluster::delete);
    }
    // A new name, because the Maven of an interrupted build may still write to its folder.
    Path building = Files.createTempDirectory(folder.getParent(), prefix);
    Path archive = building.resolve("sources.tar");
    run(repository, "git", "archive", "--output=" + archive, release.commit());
    run(building, "tar", "-xmf", archive.toString());
    Files.delete(archive);
    run(building, "env", "QUORATE_BUILD=yes", "./quorate", "--help");
    Path launcher = Files.writeString(building.resolve(LAUNCHER), LAUNCHER_SCRIPT);
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.move(building, folder, ATOMIC_MOVE);
  }

  private static void requireCommit(ListedRelease release, Path repository) throws IOException {
    try {
      run(repository, "git", "cat-file", "-e", release.commit() + "^{commit}");
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException(
          "cannot build release %s: %s lacks commit %s; in a shallow clone, run git fetch --unshallow"
              .formatted(release.number(), repository, release.commit()),
          e);
    }
  }

  private static void run(Path folder, String... command) throws IOException {
    Child.of(command).in(folder).runChecked();
  }
}
