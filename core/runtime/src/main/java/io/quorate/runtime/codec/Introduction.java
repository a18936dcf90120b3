package io.quorate.runtime.codec;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.runtime.codec.Lineage.Founders;
import io.quorate.runtime.codec.Lineage.Generation;
import io.quorate.runtime.version.ClusterVersion;
import java.util.Optional;

/// What a node tells a peer in the handshake, before any vote or entry.
///
/// @param generation empty if the sender has no data yet, and takes that of its peers
/// @param hasHadLeader whether the group of the founders has had one, as far as the sender knows
/// @param seen what the sender remembers of the receiver
/// @param release that the sender runs; [ClusterVersion#INITIAL] also stands for earlier ones
/// @param clusterVersion as far as the sender knows it
public record Introduction(
    Optional<Generation> generation,
    Optional<Founders> founders,
    boolean hasHadLeader,
    Optional<Seen> seen,
    ClusterVersion release,
    ClusterVersion clusterVersion) {
  /// Stands for a release that sends none.
  private static final Introduction NONE =
      new Introduction(
          Optional.of(Generation.FIRST),
          Optional.empty(),
          false,
          Optional.empty(),
          ClusterVersion.INITIAL,
          ClusterVersion.INITIAL);

  /// The last mark of a disk.
  ///
  /// @param disk a hash of its incarnation. The incarnation itself would let a node that has lost
  ///   its disk pass for its predecessor
  public record Seen(int disk, Mark mark) {
    public static Seen of(long incarnation, Mark mark) {
      return new Seen(Long.hashCode(incarnation), mark);
    }
  }

  /// The mark that the sender remembers of this disk.
  public Optional<Mark> markOf(long incarnation) {
    return seen.filter(last -> last.disk == Long.hashCode(incarnation)).map(Seen::mark);
  }

  public Bytes encode() {
    Encoder out = new Encoder().flag(generation.isPresent());
    generation.ifPresent(known -> known.encode(out));
    Founders.encode(out, founders);
    out.flag(hasHadLeader).flag(seen.isPresent());
    seen.ifPresent(last -> last.mark.encode(out.u32(last.disk)));
    StoredVersion.encode(out, release);
    StoredVersion.encode(out, clusterVersion);
    return out.toBytes();
  }

  /// Ignores further bytes, which later releases may add.
  ///
  /// @throws MalformedException if it is incomplete
  public static Introduction decode(Bytes encoded) {
    if (encoded.isEmpty()) {
      return NONE;
    }
    Decoder<MalformedException> in = Decoder.of(encoded, MalformedException::new);
    return new Introduction(
        in.flag() ? Optional.of(Generation.decode(in)) : Optional.empty(),
        Founders.decode(in),
        in.flag(),
        in.flag() ? Optional.of(new Seen(in.u32(), Mark.decode(in))) : Optional.empty(),
        versionOrInitial(in),
        versionOrInitial(in));
  }

  /// The introduction of release 0.4 ends before the versions.
  private static ClusterVersion versionOrInitial(Decoder<MalformedException> in) {
    return in.atEnd() ? ClusterVersion.INITIAL : StoredVersion.decodeVersion(in);
  }
}
