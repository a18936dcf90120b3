package io.quorate.archive.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.archive.store.ArchiveException;
import io.quorate.archive.store.Cipher;
import io.quorate.bytes.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.Deflater;
import java.util.zip.InflaterInputStream;

/// An object is a sequence of blocks: a length, then sealed content that is mostly compressed. A
/// block opens only at its offset in an object of its name, so nothing can be swapped.
final class Blocks {
  static final int HEAD_BYTES = Integer.BYTES;

  private static final int PLAIN = 0;
  private static final int DEFLATED = 1;

  /// Shorter content is not compressed.
  private static final int DEFLATED_BYTES_MIN = 64;

  private static final int BUFFER_BYTES = 16 << 10;

  private Blocks() {}

  static byte[] compress(Bytes content) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    if (content.length() < DEFLATED_BYTES_MIN || looksRandom(content)) {
      out.write(PLAIN);
      out.writeBytes(content.toArray());
      return out.toByteArray();
    }
    out.write(DEFLATED);
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
      deflater.setInput(content.asBuffer());
      deflater.finish();
      byte[] buffer = new byte[BUFFER_BYTES];
      while (!deflater.finished()) {
        out.write(buffer, 0, deflater.deflate(buffer));
      }
    }
    return out.toByteArray();
  }

  /// Encrypted or compressed values do not shrink, and zlib is slowest with them. Two of their
  /// bytes are equal with a probability of 1/256. It is above 1/255 for other content, also for
  /// random bytes that keep repeating within zlib's window of 32 KiB.
  private static boolean looksRandom(Bytes content) {
    int[] counts = new int[256];
    long equalPairs = 0;
    for (ByteBuffer bytes = content.asBuffer(); bytes.hasRemaining(); ) {
      equalPairs += counts[Byte.toUnsignedInt(bytes.get())]++;
    }
    long pairs = content.length() * (content.length() - 1L) / 2;
    return equalPairs < pairs / 255;
  }

  static Bytes seal(Cipher cipher, String object, long offset, byte[] compressed) {
    byte[] sealed = cipher.seal(compressed, context(object, offset));
    return Bytes.wrap(
        ByteBuffer.allocate(HEAD_BYTES + sealed.length).putInt(sealed.length).put(sealed).array());
  }

  /// The length of the block that begins with these bytes.
  static long length(Bytes head) {
    return HEAD_BYTES + Integer.toUnsignedLong(head.asBuffer().getInt());
  }

  static Bytes open(Cipher cipher, String object, long offset, Bytes block) throws IOException {
    if (block.length() < HEAD_BYTES || length(block) != block.length()) {
      throw new ArchiveException("was changed, or is another object under this name");
    }
    byte[] compressed =
        cipher.open(
            block.slice(HEAD_BYTES, block.length() - HEAD_BYTES).toArray(),
            context(object, offset));
    if (compressed[0] == PLAIN) {
      return Bytes.wrap(compressed, 1, compressed.length - 1);
    }
    try (InputStream in =
        new InflaterInputStream(new ByteArrayInputStream(compressed, 1, compressed.length - 1))) {
      return Bytes.wrap(in.readAllBytes());
    }
  }

  private static byte[] context(String object, long offset) {
    return (object + "@" + offset).getBytes(UTF_8);
  }
}
