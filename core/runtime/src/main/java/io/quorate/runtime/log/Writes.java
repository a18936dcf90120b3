package io.quorate.runtime.log;

import io.quorate.bytes.InvariantViolation;
import io.quorate.runtime.port.Ports;
import io.quorate.wal.LogRecord;
import io.quorate.wal.OperationMeter;
import io.quorate.wal.RecordLocation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// What a node writes to its log, and the actions that wait for it. The records of one run are one
/// batch, with one sync.
///
/// Owned by the node's thread, except for [#located] and [#durable].
public final class Writes {
  /// How many batches may be under way. While a disk stalls the node continues: further records
  /// gather and become the next batch.
  public static final int UNDER_WAY_MAX = 1 << 14;

  /// How many actions may wait for the disk before the node ignores its peers and is silent: most
  /// messages would only add more.
  public static final int WAITING_MAX = 1 << 18;

  /// Records on their way to the disk, and the actions that wait for them.
  private record Batch(
      long ticket,
      long begunAt,
      long bytes,
      List<Consumer<RecordLocation>> indexers,
      List<Runnable> completions) {}

  private final Ports.Log log;
  private final long bytesMax;
  private final AtomicLong durable = new AtomicLong();
  private final ArrayDeque<Batch> underWay = new ArrayDeque<>();
  private List<LogRecord> records = new ArrayList<>();
  private List<Runnable> completions = new ArrayList<>();
  private long ticket;

  /// For each of the records, what gets its location.
  private List<Consumer<RecordLocation>> indexers = new ArrayList<>();

  /// The locations of the durable records that are not [completed][#complete] yet.
  private final Queue<RecordLocation> locations = new ConcurrentLinkedQueue<>();

  /// Bytes of the records that were not given to the log yet.
  private long bytesAdded;

  /// Bytes of all records that are not durable yet.
  private long bytesWaiting;

  /// How many actions wait.
  private int waiting;

  /// Null before the first [#sample].
  private volatile @Nullable LongSupplier clock;

  /// When the log has begun its present sync, if it has a batch.
  private volatile long syncBegunAt;

  // Since the last sample.
  private final AtomicLong longestSyncNanos = new AtomicLong();
  private final AtomicLong syncCount = new AtomicLong();
  private long syncedBytes;

  /// @param bytesMax how many bytes may wait before the node takes less
  Writes(Ports.Log log, long bytesMax) {
    this.log = log;
    this.bytesMax = bytesMax;
  }

  /// Whether a segment of the log has room for this record.
  public boolean fits(LogRecord record) {
    return log.fits(record);
  }

  public void add(LogRecord record) {
    add(record, _ -> {});
  }

  /// @param indexer gets the record's location before any action learns that it is durable
  public void add(LogRecord record, Consumer<RecordLocation> indexer) {
    records.add(record);
    indexers.add(indexer);
    long bytes = record.content().encodedLength();
    bytesAdded += bytes;
    bytesWaiting += bytes;
  }

  public void addAll(List<LogRecord> more) {
    for (LogRecord record : more) {
      add(record);
    }
  }

  /// Whether the disk is so far behind that it should not be given more. The leader of each group
  /// sends a window of entries to a node whose disk stalls, and there may be a thousand groups.
  public boolean hasTooMuch() {
    return bytesWaiting >= bytesMax;
  }

  /// Whether so many actions wait that no more should be added.
  public boolean isOverloaded() {
    return waiting >= WAITING_MAX;
  }

  /// Does something when all that was added until now is durable.
  public void whenDurable(Runnable action) {
    completions.add(action);
    waiting++;
  }

  /// Where the next records are. Precedes [#durable], unless the log cannot be read.
  public void located(List<RecordLocation> next) {
    locations.addAll(next);
  }

  /// All records up to this ticket are durable. May be called by any thread.
  public void durable(long upTo) {
    LongSupplier time = clock;
    if (time != null) {
      long now = time.getAsLong();
      longestSyncNanos.accumulateAndGet(now - syncBegunAt, Math::max);
      syncCount.incrementAndGet();
      syncBegunAt = now;
    }
    durable.accumulateAndGet(upTo, Math::max);
  }

  /// Runs the actions whose records are durable.
  public void complete() {
    long upTo = durable.get();
    if (upTo > ticket) {
      throw new InvariantViolation(
          "the log reports batch %d as durable, but got only %d".formatted(upTo, ticket));
    }
    while (!underWay.isEmpty() && underWay.peek().ticket <= upTo) {
      Batch batch = underWay.remove();
      bytesWaiting -= batch.bytes;
      syncedBytes += batch.bytes;
      for (Consumer<RecordLocation> indexer : batch.indexers) {
        RecordLocation location = locations.poll();
        indexer.accept(location != null ? location : RecordLocation.somewhereIn(log.segment()));
      }
      run(batch.completions);
    }
  }

  /// Runs actions that wait for nothing more: no records were added with them, and all earlier ones
  /// are durable. What they send still leaves with this run.
  ///
  /// @return whether there were any
  public boolean passBarriers() {
    if (completions.isEmpty() || !records.isEmpty() || !underWay.isEmpty()) {
      return false;
    }
    List<Runnable> passed = completions;
    completions = new ArrayList<>();
    run(passed);
    return true;
  }

  private void run(List<Runnable> passed) {
    waiting -= passed.size();
    passed.forEach(Runnable::run);
  }

  /// Whether [#submit] would write something.
  public boolean hasBatch() {
    return !records.isEmpty() && underWay.size() < UNDER_WAY_MAX;
  }

  /// Gives the records to the log, unless too many batches are under way.
  public void submit(long now) {
    if (underWay.size() >= UNDER_WAY_MAX) {
      return; // the node runs again when some of that is durable
    }
    if (!records.isEmpty()) {
      if (isIdle()) {
        syncBegunAt = now;
      }
      ticket++;
      log.write(ticket, records);
      underWay.add(new Batch(ticket, now, bytesAdded, indexers, completions));
      indexers = new ArrayList<>();
      bytesAdded = 0;
      records = new ArrayList<>();
      completions = new ArrayList<>();
    } else if (!underWay.isEmpty()) {
      underWay.peekLast().completions.addAll(completions);
      completions.clear();
    }
  }

  /// Since when the oldest batch under way has waited for the disk.
  Optional<Long> waitingSince() {
    @Nullable Batch oldest = underWay.peek();
    return Optional.ofNullable(oldest).map(Batch::begunAt);
  }

  /// Whether all batches are durable.
  public boolean isIdle() {
    return durable.get() == ticket;
  }

  /// The syncs since the previous sample. A backlog or a busy node does not lengthen them.
  ///
  /// @param nanoTime the node's clock, which any thread may read
  public OperationMeter.Sample sample(LongSupplier nanoTime) {
    clock = nanoTime;
    long runningNanos = isIdle() ? 0 : nanoTime.getAsLong() - syncBegunAt;
    long bytes = syncedBytes;
    syncedBytes = 0;
    return new OperationMeter.Sample(
        Math.max(runningNanos, longestSyncNanos.getAndSet(0)), syncCount.getAndSet(0), bytes);
  }
}
