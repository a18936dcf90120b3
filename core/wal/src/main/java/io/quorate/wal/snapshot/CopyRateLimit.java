package io.quorate.wal.snapshot;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// The rate limit for all background copying on one disk. The log and the clients need the same
/// disk and the same processors.
///
/// Each [Copy] has a rate of its own, and is charged to the rate of the disk. Copies that commands
/// may wait for never wait for the disk's rate. The others share the rest, and take turns for each
/// MiB.
///
/// Thread-safe.
public final class CopyRateLimit {
  /// Limits only each copy by itself, so that [Copy#charge] does not depend on the real time.
  public static final CopyRateLimit UNSHARED = new CopyRateLimit(0);

  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  /// Copies are charged in units of this size, or one with small pages would get few bytes a turn.
  private static final long TURN_BYTES = 1 << 20;

  /// An idle disk saves this much time for a burst. Copies that do not wait delay each turn of the
  /// others by at most as much, so no copy starves.
  private static final long SLACK_NANOS = 50_000_000;

  /// A thread that computes rests so many times as long as it works. With several servers on a
  /// machine, it would otherwise delay the clients.
  private static final int REST_PER_WORK = 3;

  /// Each rest costs two context switches, and what the processor has cached.
  private static final long SHORTEST_REST_NANOS = 5_000_000;

  /// A copy with a low rate gets this far ahead of it before it waits. Waking up for each page
  /// would cost as much as reading the page.
  private static final long LEAD_NANOS_MAX = 100_000_000;

  /// One page takes less work. If more time has passed, the disk or the process has stalled.
  private static final long PAGE_WORK_NANOS_MAX = 10_000_000;

  /// What is copied.
  public enum Kind {
    /// The file of a snapshot.
    SNAPSHOT,
    /// Changed keys, which take memory until they are written.
    CHECKPOINT,
    /// A checkpoint within a command. It does not rest, since all clients of its keyspace wait.
    BLOCKING_CHECKPOINT,

    /// The search for damage that a command or another member has met.
    REPAIR,
    /// Cleaning and scrubbing.
    MAINTENANCE,
    /// Another member's snapshot.
    FETCH;

    private boolean waitsForDisk() {
      return this == MAINTENANCE || this == FETCH;
    }

    private boolean rests() {
      return this != SNAPSHOT && this != BLOCKING_CHECKPOINT && this != FETCH;
    }
  }

  private final long diskBytesPerSecond;
  private final LongSupplier clock;
  private final LongConsumer sleep;

  /// When the disk's rate covers all bytes that were charged.
  private long diskFreeAt = Long.MIN_VALUE;

  /// @param diskBytesPerSecond for all copies together; 0 for no limit
  public CopyRateLimit(long diskBytesPerSecond) {
    this(diskBytesPerSecond, System::nanoTime, LockSupport::parkNanos);
  }

  CopyRateLimit(long diskBytesPerSecond, LongSupplier clock, LongConsumer sleep) {
    this.diskBytesPerSecond = diskBytesPerSecond;
    long origin = clock.getAsLong();
    this.clock = () -> clock.getAsLong() - origin; // never wraps, so its times can be compared
    this.sleep = sleep;
  }

  /// @param bytesPerSecond for this copy; with 0 it is neither limited nor charged
  public Copy begin(Kind kind, long bytesPerSecond) {
    return new Copy(kind, bytesPerSecond);
  }

  /// Returns how long the copy has to wait, in nanoseconds.
  private synchronized long chargeDisk(Kind kind, long bytes) {
    long now = clock.getAsLong();
    long freeAt = Math.max(diskFreeAt, now - SLACK_NANOS) + nanosFor(bytes, diskBytesPerSecond);
    if (kind.waitsForDisk()) {
      diskFreeAt = freeAt;
      return Math.max(0, freeAt - now);
    }
    diskFreeAt = Math.max(diskFreeAt, Math.min(freeAt, now + SLACK_NANOS));
    return 0;
  }

  private static long nanosFor(long bytes, long bytesPerSecond) {
    return bytes * NANOS_PER_SECOND / bytesPerSecond;
  }

  /// One stream of copied bytes, used by one thread at a time. A background thread calls [#await],
  /// and a thread that must not block calls [#charge].
  public final class Copy {
    private final Kind kind;
    private final long bytesPerSecond;
    private final long beganAt = clock.getAsLong();

    /// When this copy's own rate covers all its bytes.
    private long freeAt = Long.MIN_VALUE;

    private long bytesOfTurn;
    private long pageBeganAt = beganAt;
    private long workNanosSinceRest;

    private Copy(Kind kind, long bytesPerSecond) {
      this.kind = kind;
      this.bytesPerSecond = bytesPerSecond;
    }

    /// Charges bytes that were copied between `since` and `now`, by the caller's clock.
    ///
    /// @return when the copy may continue, by the same clock
    public long charge(long bytes, long since, long now) {
      if (bytesPerSecond == 0) {
        return now;
      }
      freeAt = Math.max(freeAt, since) + nanosFor(bytes, bytesPerSecond);
      bytesOfTurn += bytes;
      if (diskBytesPerSecond == 0 || bytesOfTurn < TURN_BYTES) {
        return freeAt;
      }
      long waitNanos = chargeDisk(kind, bytesOfTurn);
      bytesOfTurn = 0;
      return Math.max(freeAt, now + waitNanos);
    }

    /// Charges one page or block, and waits until the next may be copied. Does not wait if the
    /// thread is interrupted.
    public void await(long bytes) {
      if (bytesPerSecond == 0) {
        return;
      }
      long now = clock.getAsLong();
      if (kind.rests()) {
        workNanosSinceRest += Math.min(now - pageBeganAt, PAGE_WORK_NANOS_MAX);
      }
      long leadNanos = charge(bytes, beganAt, now) - now;
      long restNanos = REST_PER_WORK * workNanosSinceRest;
      boolean endsTurn = bytesOfTurn == 0; // the wait for the disk's rate is not reported again
      if (restNanos >= SHORTEST_REST_NANOS
          || leadNanos > (kind.rests() && !endsTurn ? LEAD_NANOS_MAX : 0)) {
        sleep.accept(Math.max(leadNanos, restNanos));
        now = clock.getAsLong();
        workNanosSinceRest = 0;
      }
      pageBeganAt = now;
    }
  }
}
