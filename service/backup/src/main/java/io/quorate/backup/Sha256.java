package io.quorate.backup;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// The hash that `etcdctl snapshot save` appends to the database.
final class Sha256 {
  static final int BYTES = 32;

  /// Databases consist of pages, whose size is a multiple of this. etcd, too, recognizes a hash by
  /// what is left.
  private static final int SECTOR_BYTES = 512;

  private static final int BUFFER_BYTES = 256 * 1024;

  private Sha256() {}

  static boolean isAppended(long fileBytes) {
    return fileBytes % SECTOR_BYTES == BYTES;
  }

  /// The hash of the first bytes of a file.
  static ByteBuffer of(FileChannel file, long length) throws IOException {
    MessageDigest digest = digest();
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    for (long at = 0; at < length; at += buffer.limit()) {
      buffer.clear().limit((int) Math.min(BUFFER_BYTES, length - at));
      readFully(file, buffer, at);
      digest.update(buffer);
    }
    return ByteBuffer.wrap(digest.digest());
  }

  /// The hash that follows the database.
  static ByteBuffer appended(FileChannel file, long databaseBytes) throws IOException {
    ByteBuffer hash = ByteBuffer.allocate(BYTES);
    readFully(file, hash, databaseBytes);
    return hash;
  }

  /// Fills the buffer and makes it ready to be read.
  private static void readFully(FileChannel file, ByteBuffer buffer, long at) throws IOException {
    while (buffer.hasRemaining()) {
      if (file.read(buffer, at + buffer.position()) < 0) {
        throw new EOFException("the file became shorter while it was read");
      }
    }
    buffer.flip();
  }

  private static MessageDigest digest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JVM has SHA-256", e);
    }
  }
}
