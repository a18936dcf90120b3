package io.quorate.protocol;

import io.quorate.bytes.InvariantViolation;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The first entries of a log, which are only on the disk ([Engine#evict]). They are committed, so
/// an engine needs nothing of them but their epochs. Takes memory for each epoch, and none for an
/// entry.
public final class EvictedEntries {
  /// The epoch from each index on. The first index is the base.
  private final NavigableMap<Long, Long> epochs = new TreeMap<>();

  private long base;
  private long last;
  private long lastEpoch;

  /// No entries after this one.
  public EvictedEntries(long base, long epoch) {
    restartAt(base, epoch);
  }

  public EvictedEntries copy() {
    EvictedEntries copy = new EvictedEntries(last, lastEpoch);
    copy.base = base;
    copy.epochs.putAll(epochs);
    return copy;
  }

  /// The entry before the first one in the log.
  public long base() {
    return base;
  }

  /// The last evicted entry, or the base.
  public long last() {
    return last;
  }

  /// @param index from the base to the last
  public long epochAt(long index) {
    if (index < base || index > last) {
      throw new InvariantViolation(
          "entry %d is not between %d and %d".formatted(index, base, last));
    }
    return index == last ? lastEpoch : epochs.floorEntry(index).getValue();
  }

  /// Adds the entries up to `index`, which all have this epoch.
  public void extendTo(long index, long epoch) {
    if (epoch != lastEpoch) {
      epochs.put(last + 1, epoch);
      lastEpoch = epoch;
    }
    last = index;
  }

  /// Makes this entry the base.
  public void dropUpTo(long index) {
    long epoch = epochAt(index);
    epochs.headMap(index, false).clear();
    epochs.put(index, epoch);
    base = index;
  }

  /// Makes this entry the last.
  public void dropBeyond(long index) {
    lastEpoch = epochAt(index);
    epochs.tailMap(index, false).clear();
    last = index;
  }

  public void restartAt(long index, long epoch) {
    epochs.clear();
    epochs.put(index, epoch);
    base = index;
    last = index;
    lastEpoch = epoch;
  }
}
