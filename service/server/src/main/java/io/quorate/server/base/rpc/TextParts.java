package io.quorate.server.base.rpc;

import io.quorate.bytes.Bytes;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Collects text in several arrays, so that a long text is never copied as a whole, as it would be
/// in a growing buffer.
public final class TextParts extends OutputStream {
  private static final int FIRST_BYTES = 512;
  private static final int PART_BYTES = 128 << 10;

  private final List<Bytes> full = new ArrayList<>();
  private byte[] part = new byte[FIRST_BYTES];
  private int length;

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] source, int offset, int count) {
    int done = 0;
    while (done < count) {
      if (length == part.length) {
        grow(count - done);
      }
      int copied = Math.min(count - done, part.length - length);
      System.arraycopy(source, offset + done, part, length, copied);
      length += copied;
      done += copied;
    }
  }

  /// Extends the first array until it has the normal size; then adds further arrays.
  private void grow(int needed) {
    if (part.length < PART_BYTES) {
      part = Arrays.copyOf(part, Math.clamp((long) length + needed, 2 * length, PART_BYTES));
    } else {
      full.add(Bytes.wrap(part));
      part = new byte[PART_BYTES];
      length = 0;
    }
  }

  /// Returns the text. Nothing may be written afterwards.
  public List<Bytes> parts() {
    full.add(Bytes.wrap(part, 0, length));
    return List.copyOf(full);
  }
}
