package io.quorate.archive.format;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.RangeSize;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// A restore point: the last block of its object. It has all that an archiver needs to go on.
///
/// What release 0.6 does not know is in a block of its own, the *appendix*. So that release can
/// read and continue the archive.
///
/// @param oldest the first point that the retention keeps for restores
/// @param settings a `ClusterSettings`
/// @param endedSpans the spans that are not the latest of an entry, the oldest first
/// @param whole the latest span of [Span#ALL]
/// @param entries all keyspaces of the cluster; `default` comes first
/// @param retention empty in a point of release 0.6
/// @param doubtfulUntil no later point has a [doubtful][Base#isDoubtful] base
public record Point(
    Stamp stamp,
    Stamp oldest,
    Source source,
    Extent settings,
    Extent endedSpans,
    Optional<Span> whole,
    List<Entry> entries,
    Optional<Duration> retention,
    Stamp doubtfulUntil) {
  private static final Duration AGE_MAX_MIN = Duration.ofMinutes(1);
  private static final int INTERVALS_OF_GAP = 3;

  /// The archiver that wrote a point, and the cluster that it read.
  ///
  /// @param archiver a random number for each process
  /// @param archive a random number that all points of the timeline in this store have
  /// @param reported the last point that the cluster knew of
  /// @param keyId of the key with which the point is encrypted
  public record Source(
      long archiver, Duration interval, long cluster, long archive, long reported, int keyId) {}

  public Point {
    entries = List.copyOf(entries);
  }

  /// A longer time without a point is a gap.
  public static Duration ageMax(Duration interval) {
    return Collections.max(List.of(AGE_MAX_MIN, interval.multipliedBy(INTERVALS_OF_GAP)));
  }

  public long number() {
    return stamp.point();
  }

  public Instant time() {
    return stamp.time();
  }

  public Optional<Entry> entry(String name) {
    return entries.stream().filter(entry -> entry.name().equals(name)).findFirst();
  }

  /// The latest span of each keyspace, and that of all together.
  public Stream<Span> latestSpans() {
    return Stream.concat(whole.stream(), entries.stream().flatMap(entry -> entry.span().stream()));
  }

  public Point withOldest(Stamp other) {
    return new Point(
        stamp, other, source, settings, endedSpans, whole, entries, retention, doubtfulUntil);
  }

  public Point withSettings(Extent other) {
    return new Point(
        stamp, oldest, source, other, endedSpans, whole, entries, retention, doubtfulUntil);
  }

  /// The number of keys in all keyspaces; empty if the point does not have it.
  public OptionalLong keys() {
    List<Optional<RangeSize>> sizes =
        entries.stream().filter(entry -> entry.span().isPresent()).map(Entry::size).toList();
    return sizes.contains(Optional.<RangeSize>empty())
        ? OptionalLong.empty()
        : OptionalLong.of(sizes.stream().mapToLong(size -> size.orElseThrow().keys()).sum());
  }

  Bytes encode(Encoder appendix) {
    doubtfulUntil.writeTo(stamp, appendix.varint(retention.orElseThrow().toMillis()));
    Encoder out = new Encoder().varint(number()).u64(time().toEpochMilli());
    oldest.writeTo(stamp, out);
    out.u64(source.archiver).varint(source.interval.toMillis());
    out.u64(source.cluster).u64(source.archive).varint(source.reported).u32(source.keyId);
    endedSpans.writeTo(settings.writeTo(out)).flag(whole.isPresent());
    whole.ifPresent(span -> span.writeTo(stamp, out));
    entries.forEach(entry -> entry.writeTo(stamp, out, appendix));
    return out.toBytes();
  }

  /// @param appended empty in a point of release 0.6. Later releases may add to its end
  static Point decode(Bytes block, Bytes appended) throws IOException {
    Decoder<IOException> in = Decoder.of(block, IOException::new);
    Stamp stamp = new Stamp(in.varint(), Instant.ofEpochMilli(in.u64()));
    Stamp oldest = Stamp.read(stamp, in);
    Source source =
        new Source(
            in.u64(), Duration.ofMillis(in.varint()), in.u64(), in.u64(), in.varint(), in.u32());
    Extent settings = Extent.read(in);
    Extent endedSpans = Extent.read(in);
    Optional<Span> whole = in.flag() ? Optional.of(Span.read(stamp, in)) : Optional.empty();
    Decoder<IOException> appendix = Decoder.of(appended, IOException::new);
    Optional<Duration> retention =
        appendix.atEnd() ? Optional.empty() : Optional.of(Duration.ofMillis(appendix.varint()));
    Stamp doubtfulUntil = appendix.atEnd() ? stamp : Stamp.read(stamp, appendix);
    List<Entry> entries = new ArrayList<>();
    while (!in.atEnd()) {
      entries.add(Entry.read(stamp, in, appendix));
    }
    return new Point(
        stamp, oldest, source, settings, endedSpans, whole, entries, retention, doubtfulUntil);
  }
}
