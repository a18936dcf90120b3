package io.quorate.store;

import java.util.concurrent.locks.LockSupport;

/// Limits how fast a background thread copies, because the log and the clients need the same disk
/// and the same processors.
final class Pace {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  /// The thread rests so many times as long as it works. With several servers on a machine, it
  /// would otherwise delay the clients.
  private static final int REST = 3;

  /// Each rest costs two context switches, and what the processor has cached.
  private static final long SHORTEST_REST_NANOS = 5_000_000;

  /// One page takes less work. If more time has passed, the disk has stalled, or the process.
  private static final long WORK_NANOS_MAX = 10_000_000;

  private final long bytesPerSecond;
  private final long beganAt = System.nanoTime();
  private long calledAt = beganAt;

  /// The work since the last rest.
  private long worked;

  private long bytes;

  /// @param bytesPerSecond 0 for no limit
  Pace(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /// Waits until so many more bytes may be copied. To be called after each page. Does not wait if
  /// the thread is interrupted.
  void await(long more) {
    bytes += more;
    if (bytesPerSecond > 0) {
      long now = System.nanoTime();
      worked += Math.min(now - calledAt, WORK_NANOS_MAX);
      long due = (long) ((double) bytes / bytesPerSecond * NANOS_PER_SECOND);
      long rest = Math.max(due - (now - beganAt), REST * worked);
      if (rest >= SHORTEST_REST_NANOS) {
        LockSupport.parkNanos(rest);
        now = System.nanoTime();
        worked = 0;
      }
      calledAt = now;
    }
  }
}
