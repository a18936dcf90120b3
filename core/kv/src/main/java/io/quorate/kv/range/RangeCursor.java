package io.quorate.kv.range;

import io.quorate.kv.KeyValue;
import io.quorate.kv.LazyKeyValues;
import io.quorate.kv.mvcc.Version;
import java.util.AbstractSequentialList;
import java.util.Collections;
import java.util.Iterator;
import java.util.ListIterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

/// The key-values of a range that are too many for memory. Each iteration reads them from an
/// immutable view, a few at a time. Access by index takes linear time. Immutable.
public final class RangeCursor extends AbstractSequentialList<KeyValue> implements LazyKeyValues {
  /// The leaves of the key tree that an iteration keeps in memory.
  private static final int LEAVES_MAX = 8;

  private final RangeScan scan;
  private final int size;
  private final boolean isCut;
  private final long bytes;
  private final int longest;
  private final int longestKey;

  /// @param scan has at least `size` versions, and its keys do not change
  /// @param isCut whether it has more
  /// @param bytes see [#bytes]
  /// @param longest see [#longest]
  RangeCursor(RangeScan scan, int size, boolean isCut, long bytes, int longest, int longestKey) {
    this.scan = scan;
    this.size = size;
    this.isCut = isCut;
    this.bytes = bytes;
    this.longest = longest;
    this.longestKey = longestKey;
  }

  @Override
  public int size() {
    return size;
  }

  /// The length of all keys and values together.
  @Override
  public long bytes() {
    return bytes;
  }

  /// The length of the longest key with its value.
  public int longest() {
    return longest;
  }

  /// The memory that an iteration keeps between two elements, besides pages that caches share. It
  /// keeps the key from which it continues; a sort also has its last key, and one of two runs.
  public int memory() {
    return scan.needsSorting() ? SortedScan.BATCH_BYTES + 4 * longestKey : longestKey;
  }

  /// See `ResponseSize.forEachLength`.
  public void forEachLength(ObjIntConsumer<KeyValue> action) {
    Consumer<Version> measure =
        version -> {
          KeyValue kv = KeysOnly.of(version, scan.log());
          action.accept(kv, scan.length(version) - kv.key().length());
        };
    if (isCut && scan.needsSorting()) {
      SortedScan sorted = new SortedScan(scan, size);
      for (int i = 0; i < size; i++) {
        SortEntry entry = sorted.next();
        action.accept(
            entry.head().withoutValue(), scan.length(entry) - entry.head().key().length());
      }
    } else if (isCut) {
      Batches versions = new Batches(scan);
      for (int i = 0; i < size; i++) {
        measure.accept(versions.next());
      }
    } else {
      scan.visit(version -> {
        measure.accept(version);
        return true;
      });
    }
  }

  /// Returns the key-values from an index on. The earlier ones are skipped without their values.
  private Supplier<KeyValue> keyValuesFrom(int index) {
    boolean keysOnly = scan.request().keysOnly();
    if (scan.needsSorting()) {
      SortedScan sorted = new SortedScan(scan, size);
      skip(index, sorted::next);
      return () -> keysOnly ? sorted.next().head().withoutValue() : sorted.next().read(scan.log());
    }
    Batches versions = new Batches(scan);
    skip(index, versions::next);
    return () ->
        keysOnly ? KeysOnly.of(versions.next(), scan.log()) : scan.log().read(versions.next());
  }

  private static void skip(int count, Supplier<?> elements) {
    for (int i = 0; i < count; i++) {
      var _ = elements.get();
    }
  }

  /// Returns the versions of a scan in its own order.
  private static final class Batches {
    private RangeScan rest;
    private Iterator<Version> batch = Collections.emptyIterator();

    Batches(RangeScan scan) {
      rest = scan;
    }

    Version next() {
      if (!batch.hasNext()) {
        VersionBatch found = new VersionBatch(LEAVES_MAX);
        rest.visit(version -> found.tryAdd(version, rest.length(version)));
        rest = rest.after(found.versions().getLast().key());
        batch = found.versions().iterator();
      }
      return batch.next();
    }
  }

  @Override
  public ListIterator<KeyValue> listIterator(int index) {
    return new Position(Objects.checkIndex(index, size + 1));
  }

  /// Each step backwards reads from the beginning again.
  private final class Position implements ListIterator<KeyValue> {
    private Supplier<KeyValue> keyValues = keyValuesFrom(0);

    /// The index of the next element of `keyValues`.
    private int taken;

    private int index;

    Position(int index) {
      this.index = index;
    }

    private KeyValue read(int at) {
      if (at < 0 || at >= size) {
        throw new NoSuchElementException();
      }
      if (at != taken) {
        keyValues = keyValuesFrom(at);
      }
      taken = at + 1;
      return keyValues.get();
    }

    @Override
    public boolean hasNext() {
      return index < size;
    }

    @Override
    public KeyValue next() {
      KeyValue kv = read(index);
      index++;
      return kv;
    }

    @Override
    public boolean hasPrevious() {
      return index > 0;
    }

    @Override
    public KeyValue previous() {
      KeyValue kv = read(index - 1);
      index--;
      return kv;
    }

    @Override
    public int nextIndex() {
      return index;
    }

    @Override
    public int previousIndex() {
      return index - 1;
    }

    @Override
    public void remove() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void set(KeyValue kv) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void add(KeyValue kv) {
      throw new UnsupportedOperationException();
    }
  }
}
