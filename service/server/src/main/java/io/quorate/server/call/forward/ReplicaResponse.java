package io.quorate.server.call.forward;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import java.util.List;

/// A message or the result of a forwarded call.
///
/// @param leader of the keyspace; the replica itself if it knows none
/// @param metadata see [ResponseMetadata]
record ReplicaResponse(Kind kind, NodeId leader, Bytes metadata, Bytes content) {
  private static final List<Kind> KINDS = List.of(Kind.values());

  /// The ordinals are sent, so a new kind goes last.
  enum Kind {
    /// The member has executed nothing. Another replica may take the call.
    DECLINED,
    /// As `DECLINED`, because the client requires a leader and the replica knows none.
    LEADERLESS,
    /// The replica takes the requests of a stream.
    ACCEPTED,
    MESSAGE,
    /// A part of a long response, in the format of the client's transport.
    PART,
    LAST_PART,
    /// Ends the call.
    STATUS,
    /// A [io.quorate.server.base.rpc.Checkpoint], only for a request that has one.
    CHECKPOINT
  }

  @SuppressWarnings("EnumOrdinal") // the enum says that its order is a part of the format
  Bytes encode() {
    return Encoder.ofLength(1 + Long.BYTES + Encoder.bytesSize(metadata) + content.length())
        .u8(kind.ordinal())
        .u64(leader.value())
        .bytes(metadata)
        .raw(content)
        .toBytes();
  }

  static ReplicaResponse decode(Bytes bytes) {
    Decoder<IllegalArgumentException> in = Wire.decoder(bytes);
    return new ReplicaResponse(KINDS.get(in.u8()), new NodeId(in.u64()), in.bytes(), in.rest());
  }
}
