package io.quorate.runtime.codec;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;

/// What the running checksum of a replica covers. Two checksums can only be compared if their
/// scopes are equal.
///
/// @param version of the state machine's fingerprint and of the checksum algorithm; from 0 to
///   2^31-1
/// @param afterIndex the checksum covers all entries after this one; 0 if it covers the whole log
public record ChecksumScope(int version, long afterIndex) {
  /// The scope of checksums that are sent or stored without one: the whole log, version 0.
  public static final ChecksumScope DEFAULT = new ChecksumScope(0, 0);

  public ChecksumScope {
    if (version < 0 || afterIndex < 0) {
      throw new IllegalArgumentException(
          "version %d and index %d must not be negative".formatted(version, afterIndex));
    }
  }

  static void encode(Encoder out, ChecksumScope scope) {
    out.u32(scope.version).u64(scope.afterIndex);
  }

  static ChecksumScope decode(Decoder<MalformedException> in) {
    int version = in.u32();
    long after = in.u64();
    if (version < 0 || after < 0) {
      throw new MalformedException(
          "a checksum of version %d after entry %d".formatted(version, after));
    }
    return new ChecksumScope(version, after);
  }
}
