package io.quorate.wal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Permissions that keep the data of clients from other users of the machine: 0700 for directories,
/// 0600 for files. File systems without such permissions are left as they are.
final class OwnerOnlyPermissions {
  private static final Set<PosixFilePermission> DIRECTORY =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");

  private OwnerOnlyPermissions() {}

  /// For a new directory in `parent`.
  static FileAttribute<?>[] directoryIn(Path parent) {
    return attributes(parent, DIRECTORY);
  }

  /// For a new file in `parent`.
  static FileAttribute<?>[] fileIn(Path parent) {
    return attributes(parent, FILE);
  }

  private static FileAttribute<?>[] attributes(Path parent, Set<PosixFilePermission> permissions) {
    return isPosix(parent)
        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
        : new FileAttribute<?>[0];
  }

  /// Corrects the permissions of a directory and its files. Entries that belong to another user,
  /// such as the root of a mounted volume, are not changed.
  static void restrict(Path directory) throws IOException {
    if (!isPosix(directory)) {
      return;
    }
    restrict(directory, DIRECTORY);
    try (Stream<Path> entries = Files.list(directory)) {
      List<Path> files = entries.filter(Files::isRegularFile).toList();
      for (Path file : files) {
        restrict(file, FILE);
      }
    }
  }

  private static void restrict(Path path, Set<PosixFilePermission> permissions) {
    try {
      if (!Files.getPosixFilePermissions(path).equals(permissions)) {
        Files.setPosixFilePermissions(path, permissions);
      }
    } catch (IOException _) {
      // Only the owner may change them.
    }
  }

  private static boolean isPosix(Path path) {
    return Files.getFileAttributeView(path, PosixFileAttributeView.class) != null;
  }
}
