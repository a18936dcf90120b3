package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;

/// Temporary blocks outside of the heap, for sorting a range. One thread at a time uses the file.
/// If nobody closes it, the garbage collector does.
public interface SortFile {
  /// The offset of the next block that is appended.
  long length();

  void append(Bytes block) throws UnusableException;

  /// Returns the block at this offset, exactly as it was appended.
  Bytes read(long offset) throws UnusableException;

  /// The offset after a block that was read at `offset`.
  long after(long offset, Bytes block);

  void close();

  /// There is no disk, or it is nearly full or fails. The store is not affected.
  final class UnusableException extends Exception {
    private static final long serialVersionUID = 1;

    public UnusableException(String reason) {
      super(reason, null, false, false);
    }
  }
}
