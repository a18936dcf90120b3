package io.quorate.wal;

import io.quorate.wal.SubmissionQueue.Submission;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The thread that drives a [Wal] in production.
///
/// While one batch is synced, submissions queue up. The next batch takes all of them, so the size
/// of batches adapts to the speed of the disk, without a timer.
///
/// Only one thread may submit. The writer owns its log and closes it.
public final class LogWriter implements AutoCloseable {
  /// How often a writer that waits for free space checks the disk.
  private static final long ROOM_LOOKED_FOR_NANOS = 500_000_000;

  private final Wal wal;
  private final long batchBytesMax;
  private final DurabilityListener durability;
  private final SubmissionQueue queue;
  private final Thread thread;
  private final List<LogRecord> batch = new ArrayList<>();
  private final WriteMeter meter = new WriteMeter();
  private final RecentSyncs syncs = new RecentSyncs();

  /// Submitted bytes that are not durable yet.
  private final AtomicLong pendingBytes = new AtomicLong();

  private volatile boolean sleeping;
  private volatile boolean closing;
  private volatile boolean failed;

  private LogWriter(Wal wal, long batchBytesMax, int queueLength, DurabilityListener durability) {
    this.wal = wal;
    this.batchBytesMax = batchBytesMax;
    this.durability = durability;
    this.queue = new SubmissionQueue(queueLength);
    this.thread = Thread.ofPlatform().name("wal").unstarted(this::run);
  }

  /// Starts a writer on an open log.
  ///
  /// @param batchBytesMax a batch that has reached this size takes no further submission
  /// @param queueLength how many submissions may wait
  public static LogWriter start(
      Wal wal, long batchBytesMax, int queueLength, DurabilityListener durability) {
    LogWriter writer = new LogWriter(wal, batchBytesMax, queueLength, durability);
    writer.thread.start();
    return writer;
  }

  /// Submits records, which become durable after all earlier ones. Does not block.
  ///
  /// @param ticket greater than any before
  /// @param records must not be changed afterwards
  /// @return false if the records were not accepted, because the queue is full or the log has
  ///   failed
  /// @throws IllegalArgumentException if a record does not fit into a segment
  /// @throws IllegalStateException if the writer is closed
  public boolean submit(long ticket, List<LogRecord> records) {
    if (closing) {
      throw new IllegalStateException("the log writer is closed");
    }
    long bytes = 0;
    for (LogRecord record : records) {
      bytes += wal.storedLength(record);
    }
    if (failed || !queue.offer(new Submission(ticket, records, bytes))) {
      return false;
    }
    pendingBytes.addAndGet(bytes);
    wakeIfSleeping();
    return true;
  }

  /// As [Wal#fits].
  public boolean fits(LogRecord record) {
    return wal.fits(record);
  }

  /// See [Wal#position].
  public Position position() {
    return wal.position();
  }

  public RecentSyncs recentSyncs() {
    return syncs;
  }

  /// What has been written so far. May be called by any thread.
  public WriteStatistics writes() {
    return meter.read();
  }

  /// See [Wal#full].
  public boolean full() {
    return wal.full();
  }

  /// See [Wal#reserveExhausted]. Pending records count as written.
  public boolean reserveExhausted() {
    return wal.reserveExhausted(pendingBytes.get());
  }

  /// See [Wal#retrySpare].
  public void retrySpare() {
    wal.retrySpare();
  }

  /// See [Wal#dropBefore].
  public void dropBefore(long segment) {
    wal.dropBefore(segment);
  }

  /// Makes all submitted records durable, then closes the log. Must not be called from a callback.
  @Override
  public void close() {
    if (Thread.currentThread() == thread) {
      throw new IllegalStateException("a callback of the log writer cannot close it");
    }
    closing = true;
    LockSupport.unpark(thread);
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try {
      while (awaitWork()) {
        writeBatch();
      }
      wal.close();
    } catch (Throwable e) {
      failed = true;
      durability.failed(e);
      closeFailed();
    }
  }

  private void closeFailed() {
    try {
      wal.close();
    } catch (DiskFailureException _) {
      // The first failure was reported already.
    }
  }

  /// Returns false when the queue is empty and the writer is closing.
  ///
  /// No wake-up is lost: the writer sets `sleeping` before it checks the queue again, and the
  /// submitter fills the queue before it reads `sleeping`. Both are volatile, so at least one of
  /// the two sees the other. Submitting to a busy writer costs no system call.
  private boolean awaitWork() {
    while (queue.peek() == null) {
      sleeping = true;
      if (closing) {
        sleeping = false;
        return queue.peek() != null;
      }
      if (queue.peek() == null) {
        LockSupport.park(this);
      }
      sleeping = false;
    }
    return true;
  }

  private void wakeIfSleeping() {
    if (sleeping) {
      LockSupport.unpark(thread);
    }
  }

  private void writeBatch() {
    long bytes = 0;
    long ticket = 0;
    for (@Nullable Submission next = queue.peek();
        next != null && bytes < batchBytesMax;
        next = queue.peek()) {
      batch.addAll(next.records());
      bytes += next.bytes();
      ticket = next.ticket();
      queue.remove();
    }
    long begun = System.nanoTime();
    syncs.begin(begun);
    durability.located(wal.append(batch, this::waitForSpace));
    long ended = System.nanoTime();
    syncs.end(ended);
    meter.wrote(bytes, ended - begun);
    batch.clear();
    pendingBytes.addAndGet(-bytes);
    durability.durable(ticket);
  }

  /// Called when the disk is full and the pending records do not fit into the reserve. They cannot
  /// be withdrawn, so the writer waits for free space, as if the disk stalled.
  private boolean waitForSpace() {
    if (!closing) {
      LockSupport.parkNanos(this, ROOM_LOOKED_FOR_NANOS);
    }
    return !closing;
  }
}
