package io.quorate.server.call.audit;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes audit lines in order, on a background thread. Thread-safe.
///
/// A response waits for its lines, so clients cannot outrun the output. If the output stalls or
/// fails, the server stays available: responses stop waiting, and lost requests are counted.
final class AuditQueue {
  private static final Logger LOG = LoggerFactory.getLogger(AuditQueue.class);

  static final Duration WAIT_MAX = Duration.ofSeconds(1);

  /// The memory of an entry besides its request.
  static final int ENTRY_BYTES = 512;

  private record Entry(
      Stream<AuditLine> lines,
      long bytes,
      long queuedAt,
      AtomicReference<@Nullable Runnable> response) {
    void respond() {
      Runnable waiting = response.getAndSet(null);
      try {
        if (waiting != null) {
          waiting.run();
        }
      } catch (RuntimeException e) {
        LOG.warn("cannot send a response: {}", e.toString()); // its connection has ended
      }
    }
  }

  private final Consumer<AuditLine> output;
  private final Executor background;
  private final LongSupplier nanoTime;
  private final long bytesMax;

  /// An entry stays at the head while it is being written.
  private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();

  private final AtomicLong bytes = new AtomicLong();
  private final AtomicBoolean isWriting = new AtomicBoolean();
  private final AtomicLong lost = new AtomicLong();
  private volatile boolean isStalled;

  // ---- used by the thread that writes

  private long lostReported;
  private boolean hasFailed;

  /// @param output writes a line, or throws; it may block
  /// @param bytesMax the limit for the memory of waiting entries
  AuditQueue(
      Consumer<AuditLine> output, Executor background, LongSupplier nanoTime, long bytesMax) {
    this.output = output;
    this.background = background;
    this.nanoTime = nanoTime;
    this.bytesMax = bytesMax;
  }

  /// See [AuditLog#write].
  void add(Stream<AuditLine> lines, long requestBytes, Runnable respond) {
    if (bytes.get() >= bytesMax) {
      lost.incrementAndGet();
      respond.run();
      return;
    }
    Entry entry =
        new Entry(
            lines,
            ENTRY_BYTES + requestBytes,
            nanoTime.getAsLong(),
            new AtomicReference<>(respond));
    bytes.addAndGet(entry.bytes);
    entries.add(entry);
    if (isStalled) {
      entry.respond();
    }
    startWriting();
  }

  /// Sends all waiting responses if the oldest has waited for too long. Called periodically.
  void releaseIfStalled() {
    Entry oldest = entries.peek();
    boolean wasStalled = isStalled;
    isStalled = oldest != null && nanoTime.getAsLong() - oldest.queuedAt >= WAIT_MAX.toNanos();
    if (isStalled && !wasStalled) {
      entries.forEach(Entry::respond);
    }
  }

  /// The number of requests whose lines are missing or incomplete.
  long lost() {
    return lost.get();
  }

  private void startWriting() {
    if (!entries.isEmpty() && isWriting.compareAndSet(false, true)) {
      background.execute(this::writeAll);
    }
  }

  private void writeAll() {
    for (Entry entry = entries.peek(); entry != null; entry = entries.peek()) {
      write(entry);
      entries.remove();
      bytes.addAndGet(-entry.bytes);
      entry.respond();
    }
    isWriting.set(false);
    startWriting();
  }

  private void write(Entry entry) {
    try {
      long unreported = lost.get() - lostReported;
      if (unreported > 0) {
        output.accept(new AuditLine().with("lost", unreported));
        lostReported += unreported;
      }
      entry.lines.forEach(output);
      hasFailed = false;
    } catch (RuntimeException e) {
      lost.incrementAndGet();
      if (!hasFailed) {
        LOG.error(
            "cannot write the audit log: {}; requests are served without audit lines until it is writable again",
            e.getMessage());
      }
      hasFailed = true;
    }
  }
}
