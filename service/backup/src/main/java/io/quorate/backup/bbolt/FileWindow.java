package io.quorate.backup.bbolt;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;

/// Reads numbers and bytes anywhere in a file through a buffer of constant size. Whatever follows
/// the last position is read along with it, because pages are mostly read from front to back.
final class FileWindow {
  private final FileChannel file;
  private final ByteBuffer window;

  /// Where the window begins in the file.
  private long start;

  FileWindow(FileChannel file, int bytes) {
    this.file = file;
    this.window = ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN).limit(0);
  }

  int u16(long at) throws IOException {
    return window.getShort(indexOf(at, Short.BYTES)) & 0xffff;
  }

  long u32(long at) throws IOException {
    return window.getInt(indexOf(at, Integer.BYTES)) & 0xffff_ffffL;
  }

  long u64(long at) throws IOException {
    return window.getLong(indexOf(at, Long.BYTES));
  }

  /// @param length compared with the size of the file before
  byte[] bytes(long at, int length) throws IOException {
    byte[] bytes = new byte[length];
    if (length <= window.capacity()) {
      window.get(indexOf(at, length), bytes);
    } else {
      fill(ByteBuffer.wrap(bytes), at, length);
    }
    return bytes;
  }

  /// Where in the window the `length` bytes at `at` are, after reading them if necessary.
  private int indexOf(long at, int length) throws IOException {
    long index = at - start;
    if (index >= 0 && index + length <= window.limit()) {
      return (int) index;
    }
    start = at;
    window.clear();
    fill(window, at, length);
    window.flip();
    return 0;
  }

  /// Reads as much as there is room for, and at least `needed` bytes.
  private void fill(ByteBuffer target, long at, int needed) throws IOException {
    while (target.position() < needed) {
      if (file.read(target, at + target.position()) < 0) {
        target.limit(0);
        throw new EOFException("the file became shorter while it was read");
      }
    }
  }
}
