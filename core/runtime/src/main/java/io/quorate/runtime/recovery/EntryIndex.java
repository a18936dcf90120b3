package io.quorate.runtime.recovery;

import io.quorate.runtime.codec.LogEntries;
import io.quorate.wal.RecordLocation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Tells in which record of the node's log each entry of one group was written last. For a
/// committed and durable entry that is the right one, with both engines: whatever it has replaced
/// was written before it.
///
/// Takes 32 bytes for each record, in one array, so that the garbage collector has nothing to
/// visit.
public final class EntryIndex {
  /// Consecutive entries in one record, which may have others, too.
  ///
  /// @param bytes the sum of their [sizes][io.quorate.protocol.Content#size]; an estimate after a
  ///   [#part]
  public record Extent(long first, int count, int bytes, RecordLocation location) {
    public long last() {
      return first + count - 1;
    }

    Extent part(long from, long to) {
      long begin = Math.max(first, from);
      long entries = Math.min(last(), to) - begin + 1;
      return new Extent(begin, (int) entries, (int) (bytes * entries / count), location);
    }
  }

  private static final int WORDS = 4;
  private static final long[] EMPTY = {};

  /// For each extent, in order: first index, count and bytes, segment and offset, length and chain.
  private long[] words = EMPTY;

  private int size;
  private long bytes;

  public EntryIndex() {}

  /// Notes a record. Records come in the order in which they were written.
  public void add(LogEntries entries, RecordLocation location) {
    int from = 0;
    int sum = 0;
    for (int i = 0; i < entries.size(); i++) {
      sum += entries.content(i).size();
      if (i + 1 == entries.size() || entries.index(i + 1) != entries.index(i) + 1) {
        put(new Extent(entries.index(from), i + 1 - from, sum, location));
        from = i + 1;
        sum = 0;
      }
    }
  }

  private void put(Extent added) {
    int from = splitAt(added.first);
    replace(from, splitAt(added.last() + 1), added);
  }

  /// Forgets the entries up to this one.
  public void dropUpTo(long index) {
    if (size > 0 && words[0] <= index) {
      replace(0, splitAt(index + 1));
    }
  }

  /// The extents from `first` to `last`, as far as they have no gap and begin within `bytesMax`.
  public List<Extent> find(long first, long last, long bytesMax) {
    List<Extent> found = new ArrayList<>();
    long next = first;
    long sum = 0;
    for (int at = positionOf(first);
        at < size && next <= last && sum < bytesMax && get(at).first <= next;
        at++) {
      Extent extent = get(at).part(next, last);
      found.add(extent);
      sum += extent.bytes;
      next = extent.last() + 1;
    }
    return found;
  }

  /// How many of the entries up to `last` follow each other without a gap, and fit into `bytesMax`.
  public long countBackFrom(long last, long bytesMax) {
    long count = 0;
    long left = bytesMax;
    for (int at = positionOf(last); at >= 0 && at < size; at--) {
      if (get(at).first > last || get(at).last() < last - count) {
        break;
      }
      Extent extent = get(at).part(0, last);
      if (extent.bytes > left) {
        return count + extent.count * left / extent.bytes;
      }
      count += extent.count;
      left -= extent.bytes;
    }
    return count;
  }

  /// The entry that ends the first half of the extents up to `last`; 0 if there are none.
  public long middleOf(long last) {
    int count = positionOf(last + 1);
    return count == 0 ? 0 : get((count - 1) / 2).last();
  }

  /// The size of all entries.
  public long bytes() {
    return bytes;
  }

  /// What this index takes in the heap.
  public long memory() {
    return (long) words.length * Long.BYTES;
  }

  /// The position of the first extent that ends with this entry or after it.
  private int positionOf(long index) {
    if (size == 0 || lastOf(size - 1) < index) {
      return size;
    }
    int low = 0;
    int high = size - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (lastOf(middle) < index) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Divides the extent that has this entry and the one before. Returns the number of extents
  /// before the entry.
  private int splitAt(long index) {
    int at = positionOf(index);
    if (at == size || get(at).first >= index) {
      return at;
    }
    Extent whole = get(at);
    replace(at, at + 1, whole.part(0, index - 1), whole.part(index, Long.MAX_VALUE));
    return at + 1;
  }

  private void replace(int from, int to, Extent... extents) {
    for (int at = from; at < to; at++) {
      bytes -= get(at).bytes;
    }
    int newSize = size - (to - from) + extents.length;
    long[] before = words;
    if (newSize * WORDS > words.length || newSize * WORDS < words.length / 3 * 2) {
      words = Arrays.copyOf(before, (newSize + newSize / 4) * WORDS);
    }
    System.arraycopy(
        before, to * WORDS, words, (from + extents.length) * WORDS, (size - to) * WORDS);
    size = newSize;
    for (int i = 0; i < extents.length; i++) {
      set(from + i, extents[i]);
      bytes += extents[i].bytes;
    }
  }

  private long lastOf(int position) {
    return words[position * WORDS] + (words[position * WORDS + 1] >>> Integer.SIZE) - 1;
  }

  private Extent get(int position) {
    int at = position * WORDS;
    return new Extent(
        words[at],
        (int) (words[at + 1] >>> Integer.SIZE),
        (int) words[at + 1],
        new RecordLocation(
            words[at + 2] >>> Integer.SIZE,
            (int) words[at + 2],
            (int) (words[at + 3] >>> Integer.SIZE),
            (int) words[at + 3]));
  }

  /// 2^32 segments hold 256 PiB.
  private void set(int position, Extent extent) {
    int at = position * WORDS;
    words[at] = extent.first;
    words[at + 1] = pair(extent.count, extent.bytes);
    words[at + 2] = pair(extent.location.segment(), extent.location.offset());
    words[at + 3] = pair(extent.location.length(), extent.location.chain());
  }

  private static long pair(long high, int low) {
    return (high << Integer.SIZE) | Integer.toUnsignedLong(low);
  }
}
