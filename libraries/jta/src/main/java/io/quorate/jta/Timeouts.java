package io.quorate.jta;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/// Ends transactions that take too long. Thread-safe.
///
/// Nearly all transactions end in time. So the thread that watches them sleeps until the earliest
/// timeout that it has seen, and a new transaction wakes it only if its own one is earlier.
final class Timeouts implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Timeouts.class.getName());
  private static final long LONGEST_SLEEP_NANOS = Duration.ofHours(1).toNanos();

  /// @param endNanos by [System#nanoTime]
  private record Timeout(Duration length, long endNanos) {
    Timeout(Duration length) {
      this(length, System.nanoTime() + length.toNanos());
    }
  }

  private final Map<JtaTransaction, Timeout> watched = new ConcurrentHashMap<>();
  private final Thread thread;
  private volatile long awakeNanos;
  private volatile boolean isClosed;

  Timeouts(ThreadFactory threads) {
    awakeNanos = System.nanoTime() + LONGEST_SLEEP_NANOS;
    thread = threads.newThread(this::run);
    thread.start();
  }

  /// @return false after [#close]
  boolean watch(JtaTransaction transaction, Duration length) {
    Timeout timeout = new Timeout(length);
    watched.put(transaction, timeout);
    if (timeout.endNanos - awakeNanos < 0) {
      LockSupport.unpark(thread);
    }
    return !isClosed;
  }

  void forget(JtaTransaction transaction) {
    watched.remove(transaction);
  }

  private void run() {
    while (!isClosed) {
      // Before the search, so that a transaction that it misses wakes this thread again.
      awakeNanos = System.nanoTime() + LONGEST_SLEEP_NANOS;
      long next = awakeNanos;
      for (Map.Entry<JtaTransaction, Timeout> each : watched.entrySet()) {
        long end = each.getValue().endNanos;
        if (end - System.nanoTime() <= 0) {
          expire(each.getKey(), each.getValue());
        } else if (end - next < 0) {
          next = end;
        }
      }
      awakeNanos = next;
      LockSupport.parkNanos(this, next - System.nanoTime());
    }
  }

  private void expire(JtaTransaction transaction, Timeout timeout) {
    if (watched.remove(transaction, timeout)) {
      try {
        transaction.expire(
            new TimeoutException(
                "it has taken longer than %d s".formatted(timeout.length.toSeconds())));
      } catch (RuntimeException | Error e) {
        LOG.log(Level.WARNING, "cannot end a transaction that takes too long", e);
      }
    }
  }

  /// Ends all transactions that are not being committed.
  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(thread);
    watched
        .keySet()
        .forEach(
            each -> each.expire(new IllegalStateException("the transaction manager is closed")));
  }
}
