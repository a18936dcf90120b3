package io.quorate.wal;

import java.nio.ByteBuffer;

/// The 512-byte sectors of a file. A crash keeps or loses each sector as a whole.
///
/// A batch rarely begins or ends at the border of a sector. Its *pieces* are its parts in each
/// sector that it touches. A lost piece reads as zeros, because the segment held zeros before.
final class Sectors {
  static final int BYTES = 512;

  private Sectors() {}

  /// How many pieces of the range are all zero.
  ///
  /// @param at where the range begins in `bytes`
  /// @param fileOffset where it begins in the file
  static int zeroPieces(ByteBuffer bytes, int at, int length, long fileOffset) {
    int zeros = 0;
    int done = 0;
    while (done < length) {
      int piece = Math.min(length - done, BYTES - (int) ((fileOffset + done) % BYTES));
      if (isZero(bytes, at + done, piece)) {
        zeros++;
      }
      done += piece;
    }
    return zeros;
  }

  static boolean isZero(ByteBuffer bytes, int at, int length) {
    int end = at + length;
    int i = at;
    for (; i <= end - Long.BYTES; i += Long.BYTES) {
      if (bytes.getLong(i) != 0) {
        return false;
      }
    }
    for (; i < end; i++) {
      if (bytes.get(i) != 0) {
        return false;
      }
    }
    return true;
  }
}
