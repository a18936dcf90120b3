package io.quorate.wal;

import static java.nio.file.StandardOpenOption.READ;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The directory of a stopped node, opened without the right to write. While it is open, no node
/// can start there.
///
/// Opening a log or a snapshot store repairs and deletes files. Here those changes go to temporary
/// files ([OverlayDisk]), so the usual code reads the directory and leaves it as it is, also on a
/// read-only volume.
public final class ReadOnlyDirectory implements Closeable {
  private final Path realDirectory;
  private final OverlayDisk disk;

  /// Shared locks on the files that a [FileDisk] locks.
  private final List<FileChannel> locks = new ArrayList<>();

  private boolean isClosed;

  private ReadOnlyDirectory(Path realDirectory, OverlayDisk disk) {
    this.realDirectory = realDirectory;
    this.disk = disk;
  }

  /// Whether the log of a node is directly in this directory.
  public static boolean holdsLog(Path directory) {
    return Files.exists(directory.resolve(ManifestFile.NAME));
  }

  /// @param scratch an existing directory for the temporary files
  /// @throws DirectoryInUseException if a node runs there
  public static ReadOnlyDirectory open(Path directory, Path scratch) throws IOException {
    Path real = directory.toRealPath();
    if (!FileDisk.IN_USE.add(real)) {
      throw new DirectoryInUseException(directory.toString());
    }
    ReadOnlyDirectory opened = new ReadOnlyDirectory(real, new OverlayDisk(directory, scratch));
    try {
      opened.lock(directory, FileDisk.LOCK);
      opened.lock(directory, ManifestFile.NAME);
      opened.disk.addOriginals();
      return opened;
    } catch (IOException | RuntimeException e) {
      opened.close();
      throw e;
    }
  }

  /// The disk gets a copy, because closing any channel of a file ends its lock.
  private void lock(Path directory, String name) throws IOException {
    if (Files.exists(directory.resolve(name))) {
      FileChannel channel = FileChannel.open(directory.resolve(name), READ);
      locks.add(channel);
      if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
        throw new DirectoryInUseException(directory.toString());
      }
      disk.addCopy(name, channel);
    }
  }

  /// Stays usable until this directory is closed, even if a log has closed it.
  public Disk disk() {
    return disk;
  }

  @Override
  public void close() throws IOException {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try {
      disk.discard();
    } finally {
      for (FileChannel lock : locks) {
        lock.close();
      }
      FileDisk.IN_USE.remove(realDirectory);
    }
  }
}
