package io.quorate.backup.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/// What pages 0 and 1 say about the file. Transactions write them in turn, so one of them can be
/// incomplete after a crash.
///
/// @param rootPage that of the bucket of buckets
/// @param pages how many there are, used or not
/// @param transaction the number of the last one
record Head(int pageBytes, long rootPage, long freeListPage, long pages, long transaction) {
  /// Pages 0 and 1.
  static final int COUNT = 2;

  private static final int MAGIC = 0xed0cdaed;
  private static final int VERSION = 2;

  private static final int MIN_PAGE_BYTES = 1024;
  private static final int MAX_PAGE_BYTES = 16 << 20;

  /// It ends with the checksum of everything before.
  private static final int BYTES = 64;

  private static final int CHECKSUM_AT = BYTES - Long.BYTES;

  /// The valid one of the last transaction.
  ///
  /// @param length how much of the file belongs to the database
  static Head newest(FileChannel file, long length) throws IOException {
    Head first = read(file, 0, length);
    if (first != null) {
      Head second = read(file, first.pageBytes, length);
      return second != null && second.transaction > first.transaction ? second : first;
    }
    for (long page = MIN_PAGE_BYTES; page <= MAX_PAGE_BYTES; page *= 2) {
      Head second = read(file, page, length);
      if (second != null) {
        return second;
      }
    }
    throw new InvalidBoltFileException("it is no etcd database, or its beginning is damaged");
  }

  /// The head in the page at this position, or null if it is not valid.
  private static @Nullable Head read(FileChannel file, long page, long length) throws IOException {
    long at = page + Format.PAGE_HEAD_BYTES;
    ByteBuffer bytes = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      if (at + BYTES > length || file.read(bytes, at + bytes.position()) < 0) {
        return null;
      }
    }
    long checksum = checksum(bytes);
    boolean isBolt = bytes.flip().getInt() == MAGIC && bytes.getInt() == VERSION;
    int pageBytes = bytes.getInt();
    bytes.getInt(); // flags, which nothing uses
    long rootPage = bytes.getLong();
    bytes.getLong(); // the sequence number of the root
    Head head = new Head(pageBytes, rootPage, bytes.getLong(), bytes.getLong(), bytes.getLong());
    boolean isValid = isBolt && bytes.getLong() == checksum && isPageSize(pageBytes);
    return isValid ? head : null;
  }

  private static boolean isPageSize(int bytes) {
    return bytes >= MIN_PAGE_BYTES && bytes <= MAX_PAGE_BYTES && Integer.bitCount(bytes) == 1;
  }

  /// Writes the content of a page.
  void writeTo(ByteBuffer page) {
    ByteBuffer bytes = page.slice().order(ByteOrder.LITTLE_ENDIAN);
    bytes.putInt(MAGIC).putInt(VERSION).putInt(pageBytes).putInt(0);
    bytes.putLong(rootPage).putLong(0);
    bytes.putLong(freeListPage).putLong(pages).putLong(transaction);
    bytes.putLong(checksum(bytes));
  }

  /// The FNV-1a hash of everything before the checksum.
  private static long checksum(ByteBuffer bytes) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < CHECKSUM_AT; i++) {
      hash = (hash ^ (bytes.get(i) & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }
}
