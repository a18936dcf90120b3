package io.quorate.wal;

import java.io.IOException;
import java.nio.ByteBuffer;

/// An open file of a [Disk].
public interface DiskFile extends AutoCloseable {
  /// Writes all that remains in `source` at `offset`.
  ///
  /// @throws DiskFullException if no space is left; a part may have been written
  void write(ByteBuffer source, long offset) throws IOException;

  /// Reads from `offset` until `target` is full or the file ends.
  ///
  /// @throws UnreadableException if the disk cannot read all of it
  void read(ByteBuffer target, long offset) throws IOException;

  /// As [#read], but repeats a failed read once: a device may succeed after it was reset.
  default void readTwice(ByteBuffer target, long offset) throws IOException {
    int position = target.position();
    try {
      read(target, offset);
    } catch (UnreadableException _) {
      read(target.position(position), offset);
    }
  }

  /// The length in bytes.
  long size() throws IOException;

  /// Makes all written data durable, with the metadata needed to read it (`fdatasync`). After a
  /// failure it is unknown what is durable, and a second call that succeeds does not change that.
  ///
  /// @throws DiskFullException if no space is left: some file systems report that only here
  void sync() throws IOException;

  @Override
  void close() throws IOException;
}
