package io.quorate.archive.store;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Objects as files. A hard link gives a complete file its name, and fails if the name is taken.
public final class DirectoryStore implements ObjectStore {
  private static final String UNFINISHED = ".unfinished-";
  private static final Pattern FULL = Pattern.compile("(?i)no space left|quota exceeded");

  /// The writer of an older unfinished file has died.
  private static final Duration WRITE_MAX = Duration.ofDays(1);

  private final Path root;

  public DirectoryStore(Path root) {
    this.root = root.toAbsolutePath().normalize();
  }

  @Override
  public String location() {
    return root.toString();
  }

  @Override
  public boolean isLocal() {
    return true;
  }

  @Override
  public boolean create(String name, FileChannel content) throws IOException {
    Path file = root.resolve(name);
    Path folder = Objects.requireNonNull(file.getParent());
    try {
      createFolder(folder);
      return DurableFiles.create(
          file,
          folder.resolve(UNFINISHED + UUID.randomUUID()),
          out -> Channels.newInputStream(content.position(0)).transferTo(out),
          DurableFiles.permissions(file, "rw-------"));
    } catch (AccessDeniedException e) {
      throw new StoreRefusedException("cannot write %s: permission denied".formatted(e.getFile()));
    } catch (IOException e) {
      // Java has only the text of the system's error.
      if (FULL.matcher(String.valueOf(e.getMessage())).find()) {
        throw new StoreFullException("cannot write to %s".formatted(root));
      }
      throw e;
    }
  }

  private static void createFolder(Path folder) throws IOException {
    if (Files.isDirectory(folder)) {
      return;
    }
    if (Files.isRegularFile(folder)) {
      throw new StoreRefusedException(folder + " is a file, and an archive needs a directory");
    }
    createFolder(Objects.requireNonNull(folder.getParent()));
    Files.createDirectories(folder);
    DurableFiles.syncFolderOf(folder);
  }

  @Override
  public Bytes read(String name, long offset, int length) throws IOException {
    try (FileChannel file = FileChannel.open(root.resolve(name))) {
      return ScratchFile.read(file, offset, Math.clamp(file.size() - offset, 0, length));
    }
  }

  @Override
  public List<Listed> list(String folder, int limit) throws IOException {
    List<Listed> objects = new ArrayList<>();
    for (String name : names(root.resolve(folder))) {
      if (objects.size() < limit && !name.startsWith(".")) {
        try {
          objects.add(new Listed(name, Files.size(root.resolve(folder).resolve(name))));
        } catch (NoSuchFileException _) {
          // It was deleted meanwhile.
        }
      }
    }
    return objects;
  }

  @Override
  public List<String> folders() throws IOException {
    return Files.isDirectory(root) ? names(root) : List.of();
  }

  private static List<String> names(Path folder) throws IOException {
    if (isAbsent(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
    } catch (AccessDeniedException _) {
      throw new StoreRefusedException("cannot read %s: permission denied".formatted(folder));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /// A folder below one that may not be read is not known to be absent.
  private static boolean isAbsent(Path folder) {
    return Files.notExists(folder) || Files.isRegularFile(folder.resolveSibling(""));
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(root.resolve(name));
  }

  @Override
  public void deleteUnfinished(String folder) throws IOException {
    Instant limit = Instant.now().minus(WRITE_MAX);
    for (String name : names(root.resolve(folder))) {
      Path file = root.resolve(folder).resolve(name);
      try {
        if (name.startsWith(UNFINISHED)
            && Files.getLastModifiedTime(file).toInstant().isBefore(limit)) {
          Files.delete(file);
        }
      } catch (NoSuchFileException _) {
        // Its writer has finished.
      }
    }
  }
}
