package io.quorate.kv;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Counts the memory that the keys take only because views are held: that of the tree nodes that
/// were replaced since, and that a view still has.
///
/// A view has a number (`KvView.number`), and a node the number of the first view that has it. A
/// node from 3 on that was replaced after view 6 is in the views 3 to 6. It counts for the newest
/// of them that is held. When that one is released, it counts for the next older one that has it:
///
/// | held views | the node counts for |
/// | --- | --- |
/// | 2, 4, 5 | 5 |
/// | 2, 4 | 4 |
/// | 2 | none: its memory is free |
///
/// Used by the thread that changes the keys.
public final class HeldViews {
  /// A held view.
  private static final class Holder {
    private int readers;

    /// The memory of the nodes that count for this view, by the oldest held view that has them.
    private final NavigableMap<Long, Long> nodes = new TreeMap<>();
  }

  /// By the numbers of their views.
  private final NavigableMap<Long, Holder> holders = new TreeMap<>();

  private long memory;

  public HeldViews() {}

  public boolean isEmpty() {
    return holders.isEmpty();
  }

  /// The memory that would be free without the held views.
  public long memory() {
    return memory;
  }

  /// Holds a view. Nothing may have changed since it was taken. Several readers may hold the same.
  public void hold(long view) {
    holders.computeIfAbsent(view, _ -> new Holder()).readers++;
  }

  /// The present state does not need a node any more.
  ///
  /// @param first the first view that has the node
  public void replaced(long first, long nodeMemory) {
    if (holders.isEmpty() || holders.lastKey() < first) {
      return;
    }
    memory += nodeMemory;
    holders.lastEntry().getValue().nodes.merge(holders.ceilingKey(first), nodeMemory, Long::sum);
  }

  /// Ends one [#hold].
  public void release(long view) {
    Holder holder = holders.get(view);
    if (holder == null || --holder.readers > 0) {
      return;
    }
    holders.remove(view);
    memory -= onlyIn(view, holder);
    Map.Entry<Long, Holder> older = holders.lowerEntry(view);
    if (older != null) {
      holder
          .nodes
          .headMap(older.getKey(), true)
          .forEach((oldest, bytes) -> older.getValue().nodes.merge(oldest, bytes, Long::sum));
    }
  }

  /// The memory that a view holds, alone or together with others.
  public long heldBy(long view) {
    long sum = 0;
    for (Holder holder : holders.tailMap(view, true).values()) {
      sum += sum(holder.nodes.headMap(view, true));
    }
    return sum;
  }

  /// The memory that would be free without this view.
  public long heldOnlyBy(long view) {
    Holder holder = holders.get(view);
    return holder == null ? 0 : onlyIn(view, holder);
  }

  private long onlyIn(long view, Holder holder) {
    Long older = holders.lowerKey(view);
    return sum(older == null ? holder.nodes : holder.nodes.tailMap(older, false));
  }

  private static long sum(NavigableMap<Long, Long> nodes) {
    return nodes.values().stream().mapToLong(Long::longValue).sum();
  }
}
