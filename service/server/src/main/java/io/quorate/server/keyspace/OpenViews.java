package io.quorate.server.keyspace;

import io.quorate.kv.HeldViews;
import io.quorate.kv.state.KvStore;
import io.quorate.memory.Account;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Charges the views of one keyspace to the account for views, and ends its [LongRead]s when its
/// changes overdraw that account.
///
/// The oldest read continues if it fits alone, so a read that is repeated succeeds eventually. Of
/// the others, those that hold most end first.
///
/// Used by the thread that changes the keys, where methods do not say otherwise.
public final class OpenViews {
  /// Reads that are over are removed when there are twice as many as after the last removal.
  private static final int KEPT_MIN = 16;

  /// A read and the memory that would be free without it.
  private record Holder(LongRead read, long bytes) {}

  private final Account account;

  /// The oldest first.
  private final List<LongRead> reads = new ArrayList<>();

  private int removedAt = KEPT_MIN;
  private volatile boolean isShared;

  /// @param all the account that all keyspaces share
  public OpenViews(Account all) {
    this.account = all.part();
  }

  /// While other keyspaces use the account, this one leaves a ninth of the room that they leave it.
  /// From any thread.
  void setShared(boolean shared) {
    isShared = shared;
  }

  private long room() {
    long room = account.room();
    return isShared ? room - Math.max(0, room + account.bytes()) / 9 : room;
  }

  /// A read that holds no view until it [begins][LongRead#begin]. From any thread.
  ///
  /// @param isAbandoned whether nobody needs the read any more
  public LongRead newRead(BooleanSupplier isAbandoned) {
    return new LongRead(this, isAbandoned);
  }

  /// Holds the present view of the store for a read, in place of its earlier one.
  synchronized void hold(LongRead read, KvStore store) {
    if (read.hasBegun() && reads.remove(read)) {
      store.readers().release(read.number());
    }
    if (reads.size() >= removedAt) {
      removeOver(store);
      removedAt = Math.max(KEPT_MIN, 2 * reads.size());
    }
    read.setView(store.view());
    store.readers().hold(read.number());
    reads.add(read);
  }

  /// Releases the views of reads that are over. To be called regularly.
  synchronized void removeOver(KvStore store) {
    reads.removeIf(read -> {
      boolean isOver = read.isOver();
      if (isOver) {
        store.readers().release(read.number());
      }
      return isOver;
    });
  }

  /// Updates the account after the keys have changed, and ends reads if it is overdrawn.
  void charge(KvStore store) {
    long bytes = store.memoryOfViews();
    if (bytes != account.bytes()) {
      account.set(bytes);
      if (room() < 0) {
        limit(store, readBytesMax(store));
        account.set(store.memoryOfViews());
      }
    }
  }

  /// Copies of the keys for snapshots cannot be ended. They take at most half of the account from
  /// the reads.
  private long readBytesMax(KvStore store) {
    long copies = store.memoryOfViews() - store.readers().memory();
    return Math.max(0, room() + store.memoryOfViews() - Math.min(copies, account.bytesMax() / 2));
  }

  /// Ends reads until they hold an eighth less than `bytesMax`, so that this is rare.
  private synchronized void limit(KvStore store, long bytesMax) {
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

  /// Ends the reads of views with lower numbers, because they pin replaced files.
  synchronized void endBefore(long view) {
    reads.stream().filter(read -> read.number() < view).forEach(LongRead::end);
  }

  /// Ends all reads, because their memory is needed for another state. From any thread.
  synchronized void endAll() {
    reads.forEach(LongRead::end);
  }

  /// Ends and forgets all reads, because their store is not used any more.
  synchronized void clear() {
    endAll();
    reads.clear();
    account.set(0);
  }
}
