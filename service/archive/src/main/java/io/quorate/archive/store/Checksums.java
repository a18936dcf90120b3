package io.quorate.archive.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// The [Cipher] of an archive without a key.
final class Checksums implements Cipher {
  @Override
  public byte[] seal(byte[] content, byte[] context) {
    return ByteBuffer.allocate(content.length + Integer.BYTES)
        .put(content)
        .putInt(checksum(content, context))
        .array();
  }

  @Override
  public byte[] open(byte[] sealed, byte[] context) throws ArchiveException {
    int length = sealed.length - Integer.BYTES;
    byte[] content = Arrays.copyOf(sealed, Math.max(0, length));
    if (length < 0 || ByteBuffer.wrap(sealed).getInt(length) != checksum(content, context)) {
      throw new ArchiveException("was changed, or is another object under this name");
    }
    return content;
  }

  private static int checksum(byte[] content, byte[] context) {
    CRC32C sum = new CRC32C();
    sum.update(context);
    sum.update(content);
    return (int) sum.getValue();
  }

  @Override
  public int keyId() {
    return 0;
  }
}
