package io.quorate.kv.mvcc;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;

/// Where a node is in a file, and what is known of its subtree without reading it.
///
/// @param oldest the oldest file with a node of the subtree. The node's own is the newest
/// @param bytes the length of all its pages
/// @param obsoleteFrom a compaction at an earlier revision drops nothing there
/// @param hasLeases whether a living key there has a lease
public record StoredNode(
    NodeFile file,
    long offset,
    int length,
    NodeFile oldest,
    long bytes,
    long obsoleteFrom,
    boolean hasLeases) {

  static final long NEVER = Long.MAX_VALUE;

  void encode(Encoder out) {
    out.varint(oldest.number())
        .varint(file.number() - oldest.number())
        .varint(offset)
        .varint(length)
        .varint(bytes - length)
        .varint(obsoleteFrom == NEVER ? 0 : obsoleteFrom)
        .u8(hasLeases ? 1 : 0);
  }

  /// @param first no file of the subtree is older
  static <E extends Exception> StoredNode decode(Decoder<E> in, NodeFile first) throws E {
    NodeFile oldest = first.withNumber(in.varint());
    NodeFile file = oldest.withNumber(oldest.number() + in.varint());
    long offset = in.varint();
    int length = Math.toIntExact(in.varint());
    long bytes = length + in.varint();
    long obsoleteFrom = in.varint();
    return new StoredNode(
        file,
        offset,
        length,
        oldest,
        bytes,
        obsoleteFrom == 0 ? NEVER : obsoleteFrom,
        in.u8() != 0);
  }
}
