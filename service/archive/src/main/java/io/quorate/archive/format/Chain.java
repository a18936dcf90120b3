package io.quorate.archive.format;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.LongStream;

/// The changes of one keyspace without a gap, as [Link]s in the objects of points, and the base to
/// which they apply. The base may be later than the first needed link, and never earlier.
///
/// @param start the revision after which link 1 begins. It tells the chains of a keyspace apart
/// @param revision the last one that the links have completely
/// @param last the newest link
/// @param anchor the newest link whose number is a multiple of [Link#RUN]
/// @param base empty until the first one is stored
/// @param obsolete the size when the base was begun. So many links are not needed
/// @param firstPoint no earlier point has a needed link
public record Chain(
    long start,
    long revision,
    Size size,
    Extent last,
    Extent anchor,
    Optional<Base> base,
    Size obsolete,
    long firstPoint) {

  /// @param bytes those of the versions in the links
  public record Size(long links, long bytes) {
    private static final Size ZERO = new Size(0, 0);

    private void writeTo(Encoder out) {
      out.varint(links).varint(bytes);
    }

    private static Size read(Decoder<IOException> in) throws IOException {
      return new Size(in.varint(), in.varint());
    }
  }

  public static Chain after(long revision) {
    return new Chain(
        revision, revision, Size.ZERO, Extent.NONE, Extent.NONE, Optional.empty(), Size.ZERO, 0);
  }

  /// The number of links that follow the base.
  public long neededLinks() {
    return size.links - obsolete.links;
  }

  public long neededBytes() {
    return size.bytes - obsolete.bytes;
  }

  /// Writes a link with encoded [Versions].
  public Chain append(NewObject point, Bytes versions) throws IOException {
    Extent link = point.append(new Link(size.links + 1, last, anchor, versions).encode());
    Size next = new Size(size.links + 1, size.bytes + versions.length());
    return new Chain(
        start,
        revision,
        next,
        link,
        next.links % Link.RUN == 0 ? link : anchor,
        base,
        obsolete,
        neededLinks() == 0 ? link.point() : firstPoint);
  }

  public Chain withRevision(long reached) {
    return new Chain(start, reached, size, last, anchor, base, obsolete, firstPoint);
  }

  /// @param begunAt the size of this chain before the base was read
  public Chain withBase(Base next, Size begunAt) {
    return new Chain(
        start, revision, size, last, anchor, Optional.of(next), begunAt, next.name().point());
  }

  /// The points that may have needed links.
  public LongStream points() {
    return neededLinks() == 0
        ? LongStream.empty()
        : LongStream.rangeClosed(firstPoint, last.point());
  }

  /// Those of the [#points] that must exist. The retention may have deleted others before it knew
  /// that the chain would go on.
  public LongStream keptPoints(Stamp oldest) {
    return points()
        .filter(point -> point >= oldest.point() || point == firstPoint || point == last.point());
  }

  void writeTo(Encoder out, Encoder appendix) {
    size.writeTo(out.varint(start).varint(revision));
    anchor.writeTo(last.writeTo(out)).flag(base.isPresent());
    base.ifPresent(present -> present.writeTo(out, appendix));
    obsolete.writeTo(out);
    out.varint(firstPoint);
  }

  static Chain read(long group, Decoder<IOException> in, Decoder<IOException> appendix)
      throws IOException {
    return new Chain(
        in.varint(),
        in.varint(),
        Size.read(in),
        Extent.read(in),
        Extent.read(in),
        in.flag() ? Optional.of(Base.read(group, in, appendix)) : Optional.empty(),
        Size.read(in),
        in.varint());
  }
}
