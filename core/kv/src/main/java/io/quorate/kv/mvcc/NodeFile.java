package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;

/// A file with nodes of a [KeyTree], and the cache for them. Any thread may use it. It stays
/// readable as long as it is referred to.
public interface NodeFile {
  /// The next file has the next number.
  long number();

  /// Reads the page with this offset and length from a position on; of a long page, only a part.
  /// May wait for a disk.
  Bytes read(long offset, int length, int position);

  /// Whether a node that was read may stay in memory.
  ///
  /// @param isScan whether it was read with many others, which must not displace any
  boolean hasRoom(boolean isScan);

  /// A node of this file is in memory until it is [evicted][NodeRef#evict].
  void cache(NodeRef node, long memory);
}
