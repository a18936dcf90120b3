package io.quorate.server.keyspace;

import io.quorate.kv.HeldViews;
import io.quorate.kv.KvStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The long reads of a keyspace, and a limit for the memory that they hold.
///
/// The read that began first goes on if possible: so each read that is repeated succeeds sometime.
/// Of the others, those that hold most end first.
///
/// Used on the node's thread, except for [#endAll].
public final class LongReads {
  /// Reads that are over are removed when there are twice as many as after the last time.
  private static final int KEPT_MIN = 16;

  /// A read and what would be free without it.
  private record Holder(LongRead read, long bytes) {}

  /// The oldest first.
  private final List<LongRead> reads = new ArrayList<>();

  private int removedAt = KEPT_MIN;

  /// Begins a read for which the keys must stay as they are. Called by queries.
  ///
  /// @param isAbandoned whether nobody needs the read any more
  public synchronized LongRead begin(KvStore store, BooleanSupplier isAbandoned) {
    if (reads.size() >= removedAt) {
      removeOver(store);
      removedAt = Math.max(KEPT_MIN, 2 * reads.size());
    }
    LongRead read = new LongRead(store.view(), isAbandoned);
    store.readers().hold(read.number());
    reads.add(read);
    return read;
  }

  /// Forgets the reads that are over. To be called regularly.
  synchronized void removeOver(KvStore store) {
    reads.removeIf(read -> {
      boolean isOver = read.isOver();
      if (isOver) {
        store.readers().release(read.number());
      }
      return isOver;
    });
  }

  /// Ends reads if all of them hold more than `bytesMax`. Then they hold a bit less, so that this
  /// is rare.
  synchronized void limit(KvStore store, long bytesMax) {
    removeOver(store);
    HeldViews held = store.readers();
    if (held.memory() <= bytesMax) {
      return;
    }
    long target = bytesMax - bytesMax / 8;
    long first = reads.getFirst().number();
    if (held.heldBy(first) <= target) {
      reads.stream()
          .filter(read -> read.number() != first)
          .map(read -> new Holder(read, held.heldOnlyBy(read.number())))
          .sorted(Comparator.comparingLong(Holder::bytes).reversed())
          .takeWhile(_ -> held.memory() > target)
          .forEach(holder -> end(holder.read, held));
    }
    List.copyOf(reads).stream()
        .takeWhile(_ -> held.memory() > target)
        .forEach(read -> end(read, held));
  }

  private void end(LongRead read, HeldViews held) {
    read.end();
    held.release(read.number());
    reads.remove(read);
  }

  /// Ends all reads, because their memory is needed for another state. From any thread.
  synchronized void endAll() {
    reads.forEach(LongRead::end);
  }

  /// Another state has replaced the one that they read.
  synchronized void clear() {
    endAll();
    reads.clear();
  }
}
