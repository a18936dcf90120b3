package io.quorate.wal.snapshot;

import io.quorate.bytes.Bytes;
import io.quorate.wal.Disk;
import io.quorate.wal.DiskFile;
import io.quorate.wal.UnreadableException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;

/// Reads and checks the files of a directory that consist of [blocks][Block]: snapshots, and the
/// state files that they need.
final class BlockFiles {
  /// With this begins a snapshot that an earlier release has replaced when it gave up the state.
  private static final String REPLACED = "given up ";

  private final Disk disk;

  BlockFiles(Disk disk) {
    this.disk = disk;
  }

  long length(String name) throws IOException {
    try (DiskFile file = disk.open(name)) {
      return file.size();
    }
  }

  SnapshotHeader header(String name, long group, long index) throws IOException {
    String path = disk.path(name);
    try (DiskFile file = disk.open(name)) {
      ByteBuffer first = readAhead(file, path, 0, Block.BYTES_MAX);
      String text = GivenUpStates.text(first);
      if (text.startsWith(REPLACED)) {
        throw new DamagedSnapshotException(path, 0, "its state was " + text);
      }
      return SnapshotHeader.decode(Block.decode(first, path, 0), group, index)
          .orElseThrow(
              () -> new DamagedSnapshotException(path, 0, "its header does not match its name"));
    }
  }

  /// Reads a whole snapshot, without the state files that it needs.
  void verify(String name, Snapshot snapshot) throws IOException {
    var _ = header(name, snapshot.group(), snapshot.index());
    try (InputStream content = content(name)) {
      byte[] piece = new byte[Block.BODY_BYTES_MAX];
      while (content.read(piece) >= 0) {
        // A block that is altered throws.
      }
    }
  }

  InputStream content(String name) throws IOException {
    return new BlockReader(disk.open(name), disk.path(name));
  }

  /// See [SnapshotStore#blocks].
  ///
  /// @param end the length of the file
  Bytes blocks(String name, Seal seal, long offset, int bytes, long end) throws IOException {
    String path = disk.path(name);
    try (DiskFile file = disk.open(name)) {
      ByteBuffer read = readAhead(file, path, offset, bytes + Block.BYTES_MAX);
      int length = 0;
      do {
        ByteBuffer rest = read.slice(length, read.limit() - length);
        length += Block.decode(rest, path, offset + length, seal).length();
        seal.toggle(rest);
      } while (length < bytes && offset + length < end);
      return Bytes.copyOf(read, length);
    }
  }

  void requireLength(FileReference needed) throws IOException {
    String path = disk.path(needed.name());
    try (DiskFile file = disk.open(needed.name())) {
      if (file.size() < needed.length()) {
        throw new DamagedSnapshotException(
            path, file.size(), "a snapshot needs %d bytes of it".formatted(needed.length()));
      }
    } catch (NoSuchFileException _) {
      throw new DamagedSnapshotException(path, 0, "a snapshot needs it, and it is missing");
    }
  }

  /// See [SnapshotStore#verify(FileReference)].
  void verify(FileReference needed) throws IOException {
    requireLength(needed);
    long digest = 0;
    String path = disk.path(needed.name());
    try (DiskFile file = disk.open(needed.name())) {
      for (long offset = 0; offset < needed.length(); ) {
        ByteBuffer read = readAhead(file, path, offset, Block.BYTES_MAX);
        Block block = Block.decode(read, path, offset, Seal.of(needed));
        Seal.of(needed).toggle(read);
        digest = Block.addTo(digest, read);
        offset += block.length();
      }
    }
    if (digest != needed.digest()) {
      throw new DamagedSnapshotException(path, 0, "it is not the file that a snapshot needs");
    }
  }

  /// As [#read], with a buffer that is only as large as what the file has there.
  static ByteBuffer readAhead(DiskFile file, String path, long offset, int atMost)
      throws IOException {
    return read(file, path, offset, Math.clamp(file.size() - offset, 0, atMost));
  }

  /// Reads so many bytes, or up to the end of the file.
  ///
  /// @throws DamagedSnapshotException if they cannot be read
  static ByteBuffer read(DiskFile file, String path, long offset, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    try {
      file.readTwice(bytes, offset);
    } catch (UnreadableException e) {
      String what = "a part from there on cannot be read (%s)".formatted(e.getMessage());
      throw (IOException) new DamagedSnapshotException(path, offset, what).initCause(e);
    }
    return bytes.flip();
  }
}
