package io.quorate.kv.range;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.mvcc.SortFile;
import io.quorate.kv.mvcc.SortFile.UnusableException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/// An external merge sort. A merge holds one block of each run, so groups of runs are merged into
/// another file until the blocks of the remaining runs fit into [SortedScan#BATCH_BYTES].
final class SortedRuns {
  /// A block ends with the entry that reaches this size.
  private static final int BLOCK_BYTES = 2 << 10;

  /// The memory of a [Reader] besides its block.
  private static final int READER_BYTES = 320;

  /// Sorted entries between two offsets.
  ///
  /// @param memory that a reader needs for the longest block
  private record Run(long from, long to, int memory) {}

  private final RangeScan scan;
  private final Comparator<SortEntry> order;
  private final Queue<Reader> readers;
  private SortFile file;
  private List<Run> runs = new ArrayList<>();

  /// @param order in which no two entries are equal
  SortedRuns(RangeScan scan, Comparator<SortEntry> order) throws UnusableException {
    this.scan = scan;
    this.order = order;
    this.readers = new PriorityQueue<>((a, b) -> order.compare(a.entry, b.entry));
    this.file = scan.log().newSortFile();
  }

  /// Sorts the entries, and writes them as a run.
  void add(List<SortEntry> entries) throws UnusableException {
    if (!entries.isEmpty()) {
      entries.sort(order);
      Writer writer = new Writer(file);
      for (SortEntry entry : entries) {
        writer.add(entry);
      }
      runs.add(writer.finish());
    }
  }

  /// To be called between the last [#add] and the first [#next].
  void finish() throws UnusableException {
    while (runs.size() > 1 && endOfGroup(0) < runs.size()) {
      mergeGroups();
    }
    beginMerge(runs);
  }

  SortEntry next() throws UnusableException {
    scan.keys().checkNotCancelled();
    Reader first = readers.remove();
    SortEntry entry = first.entry;
    if (first.hasNext()) {
      first.entry = first.read();
      readers.add(first);
    }
    return entry;
  }

  void close() {
    file.close();
  }

  /// The end of the runs from `first` on whose readers fit into memory together.
  private int endOfGroup(int first) {
    long memory = 0;
    for (int end = first; end < runs.size(); end++) {
      memory += runs.get(end).memory;
      if (memory > SortedScan.BATCH_BYTES) {
        return end;
      }
    }
    return runs.size();
  }

  /// A group has at least two runs, however long their keys are.
  private void mergeGroups() throws UnusableException {
    SortFile target = scan.log().newSortFile();
    List<Run> merged = new ArrayList<>();
    try {
      for (int first = 0; first < runs.size(); ) {
        int end = Math.min(Math.max(endOfGroup(first), first + 2), runs.size());
        beginMerge(runs.subList(first, end));
        Writer writer = new Writer(target);
        while (!readers.isEmpty()) {
          writer.add(next());
        }
        merged.add(writer.finish());
        first = end;
      }
    } finally {
      file.close();
      file = target;
      runs = merged;
    }
  }

  private void beginMerge(List<Run> group) throws UnusableException {
    for (Run run : group) {
      readers.add(new Reader(file, run));
    }
  }

  private static final class Writer {
    private final SortFile file;
    private final long from;
    private final Encoder block = new Encoder();
    private int longest;

    Writer(SortFile file) {
      this.file = file;
      this.from = file.length();
    }

    void add(SortEntry entry) throws UnusableException {
      if (block.size() >= BLOCK_BYTES) {
        writeBlock();
      }
      entry.encode(block);
    }

    Run finish() throws UnusableException {
      writeBlock();
      return new Run(from, file.length(), READER_BYTES + longest);
    }

    private void writeBlock() throws UnusableException {
      Bytes bytes = block.toBytes();
      longest = Math.max(longest, bytes.length());
      file.append(bytes);
      block.clear();
    }
  }

  private static final class Reader {
    private final SortFile file;
    private final long end;
    private long offset;
    private Decoder<UnusableException> block = Decoder.of(Bytes.EMPTY, UnusableException::new);
    SortEntry entry;

    Reader(SortFile file, Run run) throws UnusableException {
      this.file = file;
      this.end = run.to;
      this.offset = run.from;
      this.entry = read();
    }

    boolean hasNext() {
      return !block.atEnd() || offset < end;
    }

    SortEntry read() throws UnusableException {
      if (block.atEnd()) {
        Bytes bytes = file.read(offset);
        offset = file.after(offset, bytes);
        block = Decoder.of(bytes, UnusableException::new);
      }
      return SortEntry.decode(block);
    }
  }
}
