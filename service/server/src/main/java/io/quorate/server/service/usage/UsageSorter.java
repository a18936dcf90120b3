package io.quorate.server.service.usage;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.bytes.Bytes;
import io.quorate.kv.state.KeyUsage;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;

/// An external merge sort, which takes changes in the order of their revisions and returns the
/// usage of each key in the order of the keys.
final class UsageSorter implements Closeable {
  private static final int RUNS_MAX = 32;

  /// About the memory of a buffered entry without its key.
  private static final int ENTRY_BYTES = 128;

  interface Sink {
    void add(KeyUsage usage) throws IOException;
  }

  /// The next entry of the run with this index.
  private record Head(KeyUsage usage, int run) {}

  private final Path directory;
  private final long bufferBytesMax;
  private final SortedMap<Bytes, KeyUsage> buffer = new TreeMap<>();
  private long bufferBytes;

  /// The oldest first.
  private final List<Run> runs = new ArrayList<>();

  /// @param directory for temporary files
  UsageSorter(Path directory, long bufferBytesMax) {
    this.directory = directory;
    this.bufferBytesMax = bufferBytesMax;
  }

  void add(KeyUsage change) throws IOException {
    int keysBefore = buffer.size();
    buffer.merge(change.key(), change, KeyUsage::followedBy);
    if (buffer.size() > keysBefore) {
      bufferBytes += ENTRY_BYTES + change.key().length();
    }
    if (bufferBytes > bufferBytesMax) {
      drainBuffer(newRun());
      if (runs.size() == RUNS_MAX) {
        mergeOldestRuns(RUNS_MAX, newRun());
      }
    }
  }

  void drainTo(Sink sink) throws IOException {
    if (runs.isEmpty()) {
      drainBuffer(sink);
    } else {
      drainBuffer(newRun());
      mergeOldestRuns(runs.size(), sink);
    }
  }

  private void drainBuffer(Sink sink) throws IOException {
    for (KeyUsage usage : buffer.values()) {
      sink.add(usage);
    }
    buffer.clear();
    bufferBytes = 0;
  }

  private Run newRun() throws IOException {
    runs.add(new Run(Files.createTempFile(directory, "quorate-du", null)));
    return runs.getLast();
  }

  private void mergeOldestRuns(int count, Sink sink) throws IOException {
    Queue<Head> heads =
        new PriorityQueue<>(
            Comparator.comparing((Head head) -> head.usage.key()).thenComparingInt(Head::run));
    for (int run = 0; run < count; run++) {
      runs.get(run).rewind();
      advance(run, heads);
    }
    while (!heads.isEmpty()) {
      KeyUsage sum = take(heads);
      while (!heads.isEmpty() && heads.element().usage.key().equals(sum.key())) {
        sum = sum.followedBy(take(heads));
      }
      sink.add(sum);
    }
    deleteOldestRuns(count);
  }

  private KeyUsage take(Queue<Head> heads) throws IOException {
    Head first = heads.remove();
    advance(first.run, heads);
    return first.usage;
  }

  private void advance(int run, Queue<Head> heads) throws IOException {
    if (runs.get(run).unread > 0) {
      heads.add(new Head(runs.get(run).next(), run));
    }
  }

  private void deleteOldestRuns(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      runs.removeFirst().file.close();
    }
  }

  @Override
  public void close() throws IOException {
    deleteOldestRuns(runs.size());
  }

  /// Sorted entries in a file, which the system deletes even if the process is killed.
  private static final class Run implements Sink {
    private final FileChannel file;
    private final DataOutputStream out;
    private final DataInputStream in;
    private long unread;

    Run(Path path) throws IOException {
      file = FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE);
      out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
      in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file)));
    }

    @Override
    public void add(KeyUsage usage) throws IOException {
      out.writeInt(usage.key().length());
      out.write(usage.key().toArray());
      out.writeLong(usage.liveBytes());
      out.writeLong(usage.oldVersions());
      out.writeLong(usage.historyBytes());
      unread++;
    }

    void rewind() throws IOException {
      out.flush();
      file.position(0);
    }

    KeyUsage next() throws IOException {
      unread--;
      Bytes key = Bytes.wrap(in.readNBytes(in.readInt()));
      return new KeyUsage(key, in.readLong(), in.readLong(), in.readLong());
    }
  }
}
