package io.quorate.archive.format;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.io.IOException;
import java.time.Instant;

/// The number and time of a point. Both grow from point to point.
///
/// @param time by the archiver's clock, after the point's keyspaces were read; in milliseconds
public record Stamp(long point, Instant time) {
  public static final Stamp ZERO = new Stamp(0, Instant.EPOCH);

  public static Stamp later(Stamp one, Stamp other) {
    return one.point >= other.point ? one : other;
  }

  void writeTo(Stamp now, Encoder out) {
    out.varint(now.point - point).varint(now.time.toEpochMilli() - time.toEpochMilli());
  }

  static Stamp read(Stamp now, Decoder<IOException> in) throws IOException {
    return new Stamp(now.point - in.varint(), now.time.minusMillis(in.varint()));
  }
}
