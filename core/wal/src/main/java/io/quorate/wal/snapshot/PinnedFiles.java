package io.quorate.wal.snapshot;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Bounds the space and the age of the deleted files that readers keep open, for all groups of a
/// disk together.
///
/// They may take three quarters of the space that would be free without them, beyond
/// [#RESERVED_BYTES]. Above that, the group that pins most loses the file that it has deleted
/// first, which its slowest reader has.
///
/// Thread-safe.
public final class PinnedFiles {
  /// The free space at which a node refuses writes, and one more segment of the log.
  static final long RESERVED_BYTES = 192 << 20;

  /// Enough to copy 10 GiB at 1 MiB/s.
  public static final Duration AGE_MAX = Duration.ofHours(3);

  /// Only its file refers to a pin strongly, so the garbage collector takes both together.
  interface Pin {
    long group();

    /// The space that [#reclaim] frees.
    long bytes();

    /// Takes the file from its readers.
    void reclaim();
  }

  private record Deleted(WeakReference<Pin> pin, long group, long deletedAt) {
    long bytes() {
      Pin held = pin.get();
      return held == null ? 0 : held.bytes();
    }
  }

  private final LongSupplier nanoTime;

  /// The files that still have their names. Two states of a group may each have opened a file.
  private final Map<String, List<WeakReference<Pin>>> named = new HashMap<>();

  /// In the order of their deletion.
  private final List<Deleted> deleted = new ArrayList<>();

  private long reclaimedBytes;

  PinnedFiles(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  synchronized void opened(String name, Pin pin) {
    List<WeakReference<Pin>> pins = named.computeIfAbsent(name, _ -> new ArrayList<>(1));
    pins.removeIf(each -> each.refersTo(null));
    pins.add(new WeakReference<>(pin));
  }

  synchronized void deleted(String name) {
    deleted.removeIf(each -> each.pin.refersTo(null));
    for (WeakReference<Pin> reference : named.getOrDefault(name, List.of())) {
      Pin pin = reference.get();
      if (pin != null) {
        deleted.add(new Deleted(reference, pin.group(), nanoTime.getAsLong()));
      }
    }
    named.remove(name);
  }

  /// The space of the pinned files. A file without readers counts until the next garbage
  /// collection.
  public synchronized long bytes() {
    return deleted.stream().mapToLong(Deleted::bytes).sum();
  }

  /// The space of all files that were reclaimed until now.
  public synchronized long reclaimedBytes() {
    return reclaimedBytes;
  }

  /// @param usable the free space of the disk
  synchronized boolean exceedBounds(long usable) {
    return bytes() > bytesMax(usable)
        || deleted.stream().anyMatch(file -> isOverdue(file) && file.bytes() > 0);
  }

  private long bytesMax(long usable) {
    return Math.max(0, (usable - RESERVED_BYTES) / 4 + bytes() / 4) * 3;
  }

  private boolean isOverdue(Deleted file) {
    return nanoTime.getAsLong() - file.deletedAt > AGE_MAX.toNanos();
  }

  /// Reclaims files until the others are within the bounds.
  ///
  /// @param usable the free space of the disk
  /// @param collectGarbage runs first, so that no reader loses for files that have no reader. It
  ///   may take seconds, so it is skipped if writes are about to be refused
  public void enforceBounds(long usable, Runnable collectGarbage) {
    long bytesMax = bytesMax(usable);
    if (usable > RESERVED_BYTES) {
      collectGarbage.run();
    }
    takeExcess(bytesMax).forEach(Pin::reclaim); // without the lock: it waits for the disk
  }

  private synchronized List<Pin> takeExcess(long bytesMax) {
    List<Pin> excess = new ArrayList<>();
    while (!deleted.isEmpty() && (isOverdue(deleted.getFirst()) || bytes() > bytesMax)) {
      Deleted file = isOverdue(deleted.getFirst()) ? deleted.getFirst() : firstOfLargestGroup();
      deleted.remove(file);
      Pin pin = file.pin.get();
      if (pin != null) {
        reclaimedBytes += pin.bytes();
        excess.add(pin);
      }
    }
    return excess;
  }

  private Deleted firstOfLargestGroup() {
    Map<Long, Long> groups = new TreeMap<>();
    deleted.forEach(file -> groups.merge(file.group, file.bytes(), Long::sum));
    long largest = Collections.max(groups.entrySet(), Map.Entry.comparingByValue()).getKey();
    return deleted.stream().filter(file -> file.group == largest).findFirst().orElseThrow();
  }
}
