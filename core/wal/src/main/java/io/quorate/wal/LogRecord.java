package io.quorate.wal;

import io.quorate.bytes.Parcel;

/// One record of the log.
///
/// @param type from 1 to 255; the log does not interpret it
/// @param group the group that the record belongs to
/// @param content the payload
public record LogRecord(int type, long group, Parcel content) {
  static final int HEADER_BYTES = 20;

  public LogRecord {
    if (type < 1 || type > 255) {
      throw new IllegalArgumentException("type must be 1 to 255, not " + type);
    }
  }

  /// The bytes this record takes in a batch, a multiple of 8.
  long storedLength() {
    try {
      return align(HEADER_BYTES + (long) content.encodedLength());
    } catch (ArithmeticException _) {
      return Long.MAX_VALUE;
    }
  }

  static long align(long length) {
    return (length + 7) & ~7L;
  }
}
