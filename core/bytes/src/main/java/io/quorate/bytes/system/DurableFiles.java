package io.quorate.bytes.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/// Changes files outside of the write-ahead log. When a method returns, its change survives a power
/// loss: the file and its folder are synced.
public final class DurableFiles {
  /// The new content of a file.
  public interface Content {
    /// @param out unbuffered; must stay open
    void writeTo(OutputStream out) throws IOException;
  }

  private DurableFiles() {}

  /// Replaces or creates a text file atomically.
  public static void replace(Path file, List<String> lines, FileAttribute<?>... attributes)
      throws IOException {
    byte[] text = (String.join("\n", lines) + "\n").getBytes(UTF_8);
    replace(file, temporaryOf(file), out -> out.write(text), attributes);
  }

  /// Replaces or creates a file atomically. If `content` throws, the file is unchanged.
  ///
  /// @param temporary in the same folder. A crash may leave it, so an existing one is deleted
  public static void replace(
      Path file, Path temporary, Content content, FileAttribute<?>... attributes)
      throws IOException {
    try {
      write(temporary, content, attributes);
      rename(temporary, file);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /// Creates a complete file under a name that is free, with a hard link.
  ///
  /// @param temporary as for [#replace(Path, Path, Content, FileAttribute...)]
  /// @return false if the file exists
  public static boolean create(
      Path file, Path temporary, Content content, FileAttribute<?>... attributes)
      throws IOException {
    try {
      write(temporary, content, attributes);
      Files.createLink(file, temporary);
      syncFolderOf(file);
      return true;
    } catch (FileAlreadyExistsException e) {
      return false;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private static void write(Path file, Content content, FileAttribute<?>... attributes)
      throws IOException {
    Files.deleteIfExists(file);
    try (FileChannel channel =
        FileChannel.open(file, Set.of(CREATE_NEW, READ, WRITE), attributes)) {
      content.writeTo(Channels.newOutputStream(channel));
      channel.force(true);
    }
  }

  /// The temporary name for a file that has one writer at a time.
  public static Path temporaryOf(Path file) {
    return file.resolveSibling(file.getFileName() + ".part");
  }

  /// Appends to a text file, or creates it. This also suits a marker whose existence counts: on a
  /// full disk the empty file stays.
  public static void append(Path file, List<String> lines) throws IOException {
    Files.write(file, lines, UTF_8, CREATE, APPEND);
    sync(file);
    syncFolderOf(file);
  }

  /// Renames a file or folder atomically within its folder, and replaces a file of that name.
  public static void rename(Path source, Path target) throws IOException {
    Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
    syncFolderOf(target);
  }

  /// Syncs the content of a file, or the entries of a folder.
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, READ)) {
      channel.force(true);
    }
  }

  /// Makes the creation or deletion of a file durable.
  public static void syncFolderOf(Path file) throws IOException {
    try {
      sync(file.toAbsolutePath().resolveSibling("."));
    } catch (AccessDeniedException e) {
      // There is no way to sync a folder on Windows, or a write-only folder for backups.
    }
  }

  /// The attributes that create `path` with POSIX permissions, if its file system has them.
  ///
  /// @param permissions such as `rw-------`
  public static FileAttribute<?>[] permissions(Path path, String permissions) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }
}
