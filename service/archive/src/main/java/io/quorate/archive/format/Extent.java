package io.quorate.archive.format;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.io.IOException;

/// The place of a block in the object of a point.
public record Extent(long point, long offset, int length) {
  /// Stands for empty content.
  public static final Extent NONE = new Extent(0, 0, 0);

  public boolean isNone() {
    return equals(NONE);
  }

  Encoder writeTo(Encoder out) {
    return out.varint(point).varint(offset).varint(length);
  }

  static Extent read(Decoder<IOException> in) throws IOException {
    return new Extent(in.varint(), in.varint(), (int) in.varint());
  }
}
