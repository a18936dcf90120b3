package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.util.Optional;

/// The value of a node's key: time (u64), whether there are data (u8), data.
///
/// @param modifiedTime Unix milliseconds
/// @param data empty if the node has none, which differs from data without bytes
record NodeValue(long modifiedTime, Optional<Bytes> data) {
  /// That of the nodes that each tree has from the start.
  static final NodeValue EMPTY = new NodeValue(0, Optional.of(Bytes.EMPTY));

  /// Instead of one that cannot be read on any member.
  static final NodeValue LOST = EMPTY;

  /// The length of a value without data.
  static final int HEAD = Long.BYTES + 1;

  Bytes encode() {
    Bytes content = data.orElse(Bytes.EMPTY);
    return Encoder.ofLength(HEAD + content.length())
        .u64(modifiedTime)
        .flag(data.isPresent())
        .raw(content)
        .toBytes();
  }

  static NodeValue decode(Bytes encoded) {
    Decoder<IllegalStateException> in = Decoder.of(encoded, IllegalStateException::new);
    long time = in.u64();
    return new NodeValue(time, in.flag() ? Optional.of(in.rest()) : Optional.empty());
  }
}
