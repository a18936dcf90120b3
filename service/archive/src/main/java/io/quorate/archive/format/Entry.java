package io.quorate.archive.format;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.RangeSize;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/// What a [Point] says of one keyspace.
///
/// @param listedAt the time at which the archiver first saw this group
/// @param chain empty until the keyspace has answered
/// @param span the latest one. If it ends with this point, the point has the keyspace: at the
///   revision of the chain, and with these leases
/// @param size as the cluster has given it for the last point of the span; empty if a release
///   before 0.7 was involved
public record Entry(
    String name,
    long group,
    Instant listedAt,
    Optional<Chain> chain,
    Leases leases,
    long epoch,
    Optional<Span> span,
    Optional<RangeSize> size) {

  /// @param version as the cluster counts it; -1 if the leases are not known
  public record Leases(long version, Extent block) {
    public static final Leases UNKNOWN = new Leases(-1, Extent.NONE);
  }

  public static Entry of(String name, long group, Instant now) {
    return new Entry(
        name, group, now, Optional.empty(), Leases.UNKNOWN, 0, Optional.empty(), Optional.empty());
  }

  public Optional<Base> base() {
    return chain.flatMap(Chain::base);
  }

  public boolean isIn(long point) {
    return span.filter(latest -> latest.last().point() == point).isPresent();
  }

  /// Whether the point has the keyspace with a base that may lack keys.
  public boolean isDoubtfulIn(long point) {
    return isIn(point) && base().orElseThrow().isDoubtful();
  }

  public Entry withChain(Chain next) {
    return new Entry(name, group, listedAt, Optional.of(next), leases, epoch, span, size);
  }

  /// The leases are fetched and stored again.
  public Entry withoutLeases() {
    return new Entry(name, group, listedAt, chain, Leases.UNKNOWN, epoch, span, size);
  }

  void writeTo(Stamp now, Encoder out, Encoder appendix) {
    out.text(name).u64(group).u64(listedAt.toEpochMilli()).flag(chain.isPresent());
    chain.ifPresent(present -> present.writeTo(out, appendix));
    leases.block.writeTo(out.varint(leases.version + 1)).varint(epoch).flag(span.isPresent());
    span.ifPresent(latest -> latest.writeTo(now, out));
    appendix.flag(size.isPresent());
    size.ifPresent(present -> appendix.varint(present.keys()).varint(present.valueBytes()));
  }

  static Entry read(Stamp now, Decoder<IOException> in, Decoder<IOException> appendix)
      throws IOException {
    String name = in.text();
    long group = in.u64();
    return new Entry(
        name,
        group,
        Instant.ofEpochMilli(in.u64()),
        in.flag() ? Optional.of(Chain.read(group, in, appendix)) : Optional.empty(),
        new Leases(in.varint() - 1, Extent.read(in)),
        in.varint(),
        in.flag() ? Optional.of(Span.read(now, in)) : Optional.empty(),
        !appendix.atEnd() && appendix.flag()
            ? Optional.of(new RangeSize(appendix.varint(), appendix.varint()))
            : Optional.empty());
  }
}
