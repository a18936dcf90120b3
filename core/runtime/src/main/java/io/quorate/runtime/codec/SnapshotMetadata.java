package io.quorate.runtime.codec;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.SnapshotHead;

/// What a replica stores in a snapshot in addition to the state.
///
/// @param head the last entry that the snapshot covers, and the configuration there
/// @param millis the group's time
/// @param checksum over everything applied so far, for comparing replicas
/// @param basis what the checksum covers
public record SnapshotMetadata(SnapshotHead head, long millis, long checksum, ChecksumScope basis) {
  /// Has no scope, which means [ChecksumScope#DEFAULT]. Every release can read it.
  private static final int FORMAT = 2;

  private static final int FORMAT_WITH_BASIS = 3;

  /// Metadata with a checksum of the default scope.
  public SnapshotMetadata(SnapshotHead head, long millis, long checksum) {
    this(head, millis, checksum, ChecksumScope.DEFAULT);
  }

  public Bytes encode() {
    Encoder out = new Encoder();
    boolean isFirst = basis.equals(ChecksumScope.DEFAULT);
    RaftCodec.encode(out.u8(isFirst ? FORMAT : FORMAT_WITH_BASIS).u64(millis).u64(checksum), head);
    if (!isFirst) {
      ChecksumScope.encode(out, basis);
    }
    return out.toBytes();
  }

  /// @throws MalformedException if the metadata is malformed
  public static SnapshotMetadata decode(Bytes encoded) {
    Decoder<MalformedException> in = Decoder.of(encoded, MalformedException::new);
    int format = in.u8();
    if (format != FORMAT && format != FORMAT_WITH_BASIS) {
      throw new MalformedException("unknown snapshot format %d".formatted(format));
    }
    long millis = in.u64();
    long sum = in.u64();
    SnapshotHead head = RaftCodec.decodeHead(in);
    ChecksumScope basis = format == FORMAT ? ChecksumScope.DEFAULT : ChecksumScope.decode(in);
    in.expectEnd();
    return new SnapshotMetadata(head, millis, sum, basis);
  }
}
