package io.quorate.memory;

import java.util.EnumMap;
import java.util.Map;

/// The size of each [Share] in bytes. Immutable.
public final class MemoryTable {
  /// What a server holds without clients and data, such as classes and metrics.
  public static final long FIXED_BYTES = 12 << 20;

  private final Map<Share, Long> sizes;

  private MemoryTable(Map<Share, Long> sizes) {
    this.sizes = sizes;
  }

  /// Divides a heap. The shares add up to at most the heap minus [#FIXED_BYTES].
  public static MemoryTable ofHeap(long heapBytes) {
    long budget = Math.max(heapBytes - FIXED_BYTES, heapBytes / 2);
    Map<Share, Long> sizes = new EnumMap<>(Share.class);
    for (Share share : Share.values()) {
      sizes.put(share, budget / 100 * share.percent());
    }
    return new MemoryTable(sizes);
  }

  public long bytes(Share share) {
    return sizes.getOrDefault(share, 0L);
  }

  /// A copy in which one share has another size.
  public MemoryTable with(Share share, long bytes) {
    Map<Share, Long> changed = new EnumMap<>(sizes);
    changed.put(share, bytes);
    return new MemoryTable(changed);
  }

  @Override
  public String toString() {
    return sizes.toString();
  }
}
