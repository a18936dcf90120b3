package io.quorate.kv.range;

import io.quorate.bytes.Bytes;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.mvcc.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Returns the versions of a [RangeScan] in the order of its sort target, in constant memory. Each
/// pass over the range selects the next versions that fit into [#BATCH_BYTES]. Versions with equal
/// targets are in the order of their keys.
///
/// Values may not fit into memory together. A pass reads each of them once, in the order of the log
/// as far as its memory allows, and keeps the beginning. A value is only read again if it begins
/// like another one.
public final class SortedScan {
  /// The memory between two passes. A pass takes three times as much.
  static final int BATCH_BYTES = 512 << 10;

  /// The memory of an [Entry] besides its key.
  private static final int ENTRY_BYTES = 96;

  private static final int BEGINNING_BYTES = 32;

  /// What a version is sorted by. It does not refer to the leaf of the version.
  private static final class Entry {
    final Bytes key;
    final long revision;
    final int sub;

    /// The sort target, or the length of the value.
    long number;

    Bytes beginning = Bytes.EMPTY;

    Entry(Version version) {
      key = Bytes.wrap(version.key().toArray());
      revision = version.revision();
      sub = version.sub();
    }

    int memory() {
      return ENTRY_BYTES + key.length();
    }
  }

  private final RangeScan scan;
  private final boolean isByValue;
  private final Comparator<Entry> order;

  /// How many versions are still wanted after the batch.
  private long wanted;

  /// The entries that the last pass has selected, and how many of them were returned.
  private final List<Entry> batch = new ArrayList<>();

  private int returned;
  private @Nullable Entry last;

  // During a pass: entries that are not compared yet, and the first that the batch has no room for.
  private final List<Entry> candidates = new ArrayList<>();
  private long candidateBytes;
  private @Nullable Entry cutOff;

  /// @param wanted how many versions will be asked for; the scan has at least so many
  SortedScan(RangeScan scan, long wanted) {
    this.scan = scan;
    this.wanted = wanted;
    this.isByValue = scan.request().sortTarget() == SortTarget.VALUE;
    Comparator<Entry> ascending =
        isByValue ? this::compareValues : Comparator.comparingLong(entry -> entry.number);
    order =
        (scan.request().sortOrder() == SortOrder.DESCEND ? ascending.reversed() : ascending)
            .thenComparing(entry -> entry.key);
  }

  /// About how many passes so many versions with short keys take.
  public static long passes(long versions) {
    return 1 + versions * ENTRY_BYTES / BATCH_BYTES;
  }

  Version next() {
    if (returned == batch.size()) {
      select();
    }
    Entry entry = batch.get(returned++);
    last = entry;
    return scan.find(entry.key);
  }

  private void select() {
    batch.clear();
    returned = 0;
    cutOff = null;
    scan.visit(this::offer);
    merge();
    wanted -= batch.size();
  }

  private boolean offer(Version version) {
    Entry entry = new Entry(version);
    if (!isByValue) {
      entry.number = scan.request().sortTarget().number(KeysOnly.of(version, scan.log()));
    }
    candidates.add(entry);
    candidateBytes += entry.memory();
    if (candidateBytes > 2 * BATCH_BYTES) {
      merge();
    }
    return true;
  }

  /// Moves those candidates into the batch that are among the next versions so far.
  private void merge() {
    if (isByValue) {
      readBeginnings();
    }
    for (Entry entry : candidates) {
      if ((cutOff == null || order.compare(entry, cutOff) < 0)
          && (last == null || order.compare(entry, last) > 0)) {
        batch.add(entry);
      }
    }
    candidates.clear();
    candidateBytes = 0;
    batch.sort(order);
    int kept = 0;
    for (long bytes = 0; kept < batch.size() && kept < wanted && bytes < BATCH_BYTES; kept++) {
      bytes += batch.get(kept).memory();
    }
    if (kept < batch.size()) {
      cutOff = batch.get(kept);
      batch.subList(kept, batch.size()).clear();
    }
  }

  /// The beginnings are copies, so that they do not keep pages in memory.
  private void readBeginnings() {
    candidates.sort(
        Comparator.comparingLong((Entry entry) -> entry.revision)
            .thenComparingInt(entry -> entry.sub));
    for (Entry entry : candidates) {
      Bytes value = value(entry);
      entry.number = value.length();
      entry.beginning =
          Bytes.wrap(value.slice(0, Math.min(value.length(), BEGINNING_BYTES)).toArray());
    }
  }

  private int compareValues(Entry a, Entry b) {
    int byBeginning = a.beginning.compareTo(b.beginning);
    return byBeginning != 0 || Math.max(a.number, b.number) <= BEGINNING_BYTES
        ? byBeginning
        : value(a).compareTo(value(b));
  }

  private Bytes value(Entry entry) {
    return scan.log().read(entry.revision, entry.sub).value();
  }
}
