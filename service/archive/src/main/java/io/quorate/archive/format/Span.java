package io.quorate.archive.format;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.io.IOException;
import java.time.Instant;

/// A period in which a keyspace can be restored. No two of its points with that keyspace are
/// further apart than [Point#ageMax].
///
/// @param keyspace its name, or [#ALL]
/// @param revision that of the keyspace at the last point
public record Span(String keyspace, long group, Stamp first, Stamp last, long revision) {
  /// Stands for the points that have all keyspaces, and no transaction in part.
  public static final String ALL = "*";

  public boolean contains(Instant time) {
    return !time.isBefore(first.time()) && !time.isAfter(last.time());
  }

  public boolean overlaps(Span other) {
    return contains(other.first.time()) || other.contains(first.time());
  }

  /// The part that remains if this is the oldest point.
  public Span from(Stamp oldest) {
    Stamp begin = Stamp.later(first, oldest);
    return new Span(keyspace, group, begin.point() > last.point() ? last : begin, last, revision);
  }

  /// The part up to a point that is not before the first one.
  public Span until(Stamp end) {
    return end.point() < last.point() ? new Span(keyspace, group, first, end, revision) : this;
  }

  /// Stamps are written as distances, which are the same for most keyspaces of a point.
  void writeTo(Stamp now, Encoder out) {
    out.text(keyspace).u64(group);
    first.writeTo(now, out);
    last.writeTo(now, out);
    out.varint(revision);
  }

  static Span read(Stamp now, Decoder<IOException> in) throws IOException {
    return new Span(in.text(), in.u64(), Stamp.read(now, in), Stamp.read(now, in), in.varint());
  }
}
