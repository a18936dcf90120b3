package io.quorate.kv.range;

import io.quorate.bytes.Bytes;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.mvcc.SortFile.UnusableException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Returns the versions of a [RangeScan] in the order of its sort target, in constant memory.
/// Versions with equal targets are in the order of their keys.
///
/// For a short result, each pass over the range selects the next versions that fit into
/// [#BATCH_BYTES]. A long result takes one pass, which writes [SortedRuns]. If their file fails at
/// any point, passes select the rest: commands sort, too, and their results must not depend on the
/// disk of a replica.
///
/// Values may not fit into memory together. A pass reads each of them once, in the order of the log
/// as far as its memory allows, and keeps a part of it ([SortEntry]). A value is only read again
/// for a comparison if that part is the same in another one.
public final class SortedScan {
  /// The memory between two versions. A pass takes three times as much.
  static final int BATCH_BYTES = 512 << 10;

  /// More passes cost more than a file.
  private static final int PASSES_MAX = 2;

  private static final int PIVOT_BYTES_MAX = 16 << 10;

  private static final Comparator<SortEntry> LOG_ORDER =
      Comparator.comparingLong((SortEntry entry) -> entry.head().modRevision())
          .thenComparingInt(SortEntry::sub);

  private final RangeScan scan;
  private final SortTarget target;
  private final boolean isByValue;
  private final boolean isDescending;

  /// How many versions will still be asked for.
  private long wanted;

  private @Nullable SortEntry last;

  /// The beginning of the first value that was read.
  private @Nullable Bytes pivot;

  /// The entries that the last pass has selected, and how many of them were returned.
  private final List<SortEntry> batch = new ArrayList<>();

  private int returned;
  private int passCount;

  private @Nullable SortedRuns runs;
  private boolean hasFileFailed;

  /// @param wanted how many versions will be asked for; the scan has at least so many
  SortedScan(RangeScan scan, long wanted) {
    this.scan = scan;
    this.wanted = wanted;
    this.target = scan.request().sortTarget();
    this.isByValue = target == SortTarget.VALUE;
    this.isDescending = scan.request().sortOrder() == SortOrder.DESCEND;
  }

  /// About how many passes so many versions with short keys take without a file.
  public static long passes(long versions) {
    return 1 + versions * SortEntry.OVERHEAD_BYTES / BATCH_BYTES;
  }

  SortEntry next() {
    SortEntry entry;
    try {
      entry = needsFile() ? runs().next() : nextOfBatch();
    } catch (UnusableException _) {
      hasFileFailed = true;
      closeFile();
      entry = nextOfBatch();
    } catch (RuntimeException e) {
      closeFile();
      throw e;
    }
    last = entry;
    if (--wanted == 0) {
      closeFile();
    }
    return entry;
  }

  private boolean needsFile() {
    return runs != null
        || (!hasFileFailed && returned == batch.size() && passCount + passes(wanted) > PASSES_MAX);
  }

  private SortedRuns runs() throws UnusableException {
    if (runs == null) {
      clearBatch();
      runs = new SortedRuns(scan, this::compare);
      for (Pass pass = new Pass(3 * BATCH_BYTES); !pass.isComplete; ) {
        runs.add(pass.nextEntries());
      }
      runs.finish();
    }
    return runs;
  }

  private void closeFile() {
    if (runs != null) {
      runs.close();
      runs = null;
    }
  }

  private SortEntry nextOfBatch() {
    if (returned == batch.size()) {
      selectBatch();
    }
    return batch.get(returned++);
  }

  private void clearBatch() {
    batch.clear();
    returned = 0;
  }

  private void selectBatch() {
    clearBatch();
    passCount++;
    SortEntry cutOff = null; // the first entry that the batch has no room for
    for (Pass pass = new Pass(2 * BATCH_BYTES); !pass.isComplete; ) {
      for (SortEntry entry : pass.nextEntries()) {
        if (cutOff == null || compare(entry, cutOff) < 0) {
          batch.add(entry);
        }
      }
      batch.sort(this::compare);
      int kept = 0;
      for (long bytes = 0; kept < batch.size() && kept < wanted && bytes < BATCH_BYTES; kept++) {
        bytes += batch.get(kept).memory(isByValue);
      }
      if (kept < batch.size()) {
        cutOff = batch.get(kept);
        batch.subList(kept, batch.size()).clear();
      }
    }
  }

  /// Reads the entries that were not returned yet, a part of the range at a time.
  private final class Pass {
    private final int bytesMax;
    private RangeScan rest = scan;
    private long bytes;
    boolean isComplete;

    Pass(int bytesMax) {
      this.bytesMax = bytesMax;
    }

    List<SortEntry> nextEntries() {
      List<SortEntry> entries = new ArrayList<>();
      bytes = 0;
      rest.visit(version -> {
        SortEntry entry = SortEntry.of(version, scan.log());
        entries.add(entry);
        bytes += entry.memory(isByValue);
        return bytes < bytesMax;
      });
      isComplete = bytes < bytesMax;
      if (!isComplete) {
        rest = rest.after(entries.getLast().head().key());
      }
      if (isByValue) {
        entries.sort(LOG_ORDER);
        entries.replaceAll(entry -> entry.withPrefix(scan.log(), pivot(entry)));
      }
      entries.removeIf(entry -> last != null && compare(entry, last) <= 0);
      return entries;
    }
  }

  private Bytes pivot(SortEntry first) {
    if (pivot == null) {
      Bytes value = first.read(scan.log()).value();
      pivot = Bytes.wrap(value.slice(0, Math.min(value.length(), PIVOT_BYTES_MAX)).toArray());
    }
    return pivot;
  }

  private int compare(SortEntry a, SortEntry b) {
    int byTarget = isDescending ? compareTargets(b, a) : compareTargets(a, b);
    return byTarget != 0 ? byTarget : a.head().key().compareTo(b.head().key());
  }

  private int compareTargets(SortEntry a, SortEntry b) {
    return isByValue
        ? a.compareValue(b, scan.log())
        : Long.compare(target.number(a.head()), target.number(b.head()));
  }
}
