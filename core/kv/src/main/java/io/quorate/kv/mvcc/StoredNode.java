package io.quorate.kv.mvcc;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.util.List;

/// Where a node is in a file, and what is known of its subtree without reading it.
///
/// @param files from the oldest one with a node of the subtree to the node's own. They stay open as
///   long as this object exists
/// @param bytes the length of all its pages
/// @param obsoleteFrom a compaction at an earlier revision drops nothing there
/// @param hasLeases whether a living key there has a lease
public record StoredNode(
    List<NodeFile> files,
    long offset,
    int length,
    long bytes,
    long obsoleteFrom,
    boolean hasLeases) {

  static final long NEVER = Long.MAX_VALUE;

  public NodeFile file() {
    return files.getLast();
  }

  public NodeFile oldest() {
    return files.getFirst();
  }

  /// Those of some consecutive files that have these numbers, or lie between them.
  static List<NodeFile> between(long oldest, long newest, List<NodeFile> all) {
    long first = all.getFirst().number();
    return oldest == first && newest == all.getLast().number()
        ? all
        : List.copyOf(all.subList((int) (oldest - first), (int) (newest - first) + 1));
  }

  void encode(Encoder out) {
    out.varint(oldest().number())
        .varint(files.size() - 1L)
        .varint(offset)
        .varint(length)
        .varint(bytes - length)
        .varint(obsoleteFrom == NEVER ? 0 : obsoleteFrom)
        .u8(hasLeases ? 1 : 0);
  }

  /// @param all those of its parent
  static <E extends Exception> StoredNode decode(Decoder<E> in, List<NodeFile> all) throws E {
    long oldest = in.varint();
    List<NodeFile> files = between(oldest, oldest + in.varint(), all);
    long offset = in.varint();
    int length = Math.toIntExact(in.varint());
    long bytes = length + in.varint();
    long obsoleteFrom = in.varint();
    return new StoredNode(
        files, offset, length, bytes, obsoleteFrom == 0 ? NEVER : obsoleteFrom, in.u8() != 0);
  }
}
