package io.quorate.runtime.codec;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.runtime.version.ClusterVersion;

/// What a node's log says about the cluster version. Both parts only rise.
///
/// @param reached the cluster version
/// @param prepared the release that the node has promised to run at least; not before `reached`
public record StoredVersion(ClusterVersion reached, ClusterVersion prepared) {
  /// That of a log without this record. It is never written, because release 0.4 cannot read it.
  public static final StoredVersion INITIAL = of(ClusterVersion.INITIAL);

  public static StoredVersion of(ClusterVersion reached) {
    return new StoredVersion(reached, reached);
  }

  public StoredVersion max(StoredVersion other) {
    return new StoredVersion(reached.max(other.reached), prepared.max(other.prepared));
  }

  /// @throws IllegalStateException if this build is too old for the log
  public StoredVersion requireReadable() {
    if (ClusterVersion.LATEST.isBefore(prepared)) {
      throw new IllegalStateException(
          "the data directory belongs to cluster version %s, and this is release %s. Start release %s or a later one"
              .formatted(prepared, ClusterVersion.LATEST, prepared));
    }
    return this;
  }

  void encode(Encoder out) {
    encode(encode(out, reached), prepared);
  }

  static StoredVersion decode(Decoder<MalformedException> in) {
    return new StoredVersion(decodeVersion(in), decodeVersion(in));
  }

  static Encoder encode(Encoder out, ClusterVersion version) {
    return out.u8(version.major()).u8(version.minor());
  }

  static ClusterVersion decodeVersion(Decoder<MalformedException> in) {
    return new ClusterVersion(in.u8(), in.u8());
  }
}
