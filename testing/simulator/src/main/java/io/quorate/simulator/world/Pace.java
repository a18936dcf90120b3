package io.quorate.simulator.world;

import io.quorate.simulator.event.EventQueue;
import java.time.Duration;
import java.util.random.RandomGenerator;

/// How fast a machine works: its clocks, and the delays of its processor and its disk. Faults slow
/// it down, or stop it for a while.
public final class Pace {
  private static final long WAKE_UP_NANOS_MAX = 20_000;
  private static final long PROPAGATION_NANOS_MAX = 300_000_000;
  private static final long SYNC_NANOS_MAX = 300_000;
  private static final long TASK_NANOS_MAX = 20_000_000;

  private final EventQueue queue;
  private final RandomGenerator random;
  private final Clock clock;
  private final Gate paused;
  private final Gate stalled;
  private final Gate background;
  private final DiskDelay reads;
  private final DiskDelay logReads;
  private final DiskDelay syncs;
  private long nextCommandNanos;
  private long wallErrorNanos;
  private boolean hasRandomDelays = true;
  private long syncNanosMin;
  private long syncNanosMax = SYNC_NANOS_MAX;
  private long taskNanosMin;

  Pace(EventQueue queue, RandomGenerator random) {
    this.queue = queue;
    this.random = random;
    this.clock = new Clock(queue);
    this.paused = new Gate(queue);
    this.stalled = new Gate(queue);
    this.background = new Gate(queue);
    this.reads = new DiskDelay(queue);
    this.logReads = new DiskDelay(queue);
    this.syncs = new DiskDelay(queue);
  }

  // ---- faults

  /// Stops the process for this time, as a long garbage collection does.
  public void pause(long nanos) {
    paused.closeUntil(queue.now() + nanos);
  }

  /// Delays the end of all syncs by at least this time.
  public void stallDisk(long nanos) {
    stalled.closeUntil(queue.now() + nanos);
  }

  /// Suspends background tasks for this time. The log is still written.
  void stallBackground(long nanos) {
    background.closeUntil(queue.now() + nanos);
  }

  /// @param nanosMax the maximum duration of a sync from now on
  public void slowSyncs(long nanosMax) {
    syncNanosMax = nanosMax;
  }

  /// From now on each sync takes at least this long.
  public void slowSyncs(Duration atLeast) {
    syncNanosMin = atLeast.toNanos();
  }

  public void restoreSyncs() {
    syncNanosMax = SYNC_NANOS_MAX;
  }

  /// From now on background tasks take at least this long.
  public void slowBackground(Duration atLeast) {
    taskNanosMin = atLeast.toNanos();
  }

  /// The reads of files by background tasks and by a server's readers.
  public DiskDelay reads() {
    return reads;
  }

  /// The reads of evicted entries, before they open their segments.
  public DiskDelay logReads() {
    return logReads;
  }

  /// The syncs of the log's batches, and those of the node's background tasks.
  public DiskDelay syncs() {
    return syncs;
  }

  /// The next command in the background computes for this time before it uses the disk.
  public void slowNextCommand(Duration time) {
    nextCommandNanos = time.toNanos();
  }

  /// @param perMille milliseconds of its clock per second, from now on
  public void setClockRate(int perMille) {
    clock.setRate(perMille);
  }

  /// As [#shiftWallClock], but only until the faults end. A wrong clock impairs its member.
  public void misadjustWallClock(long nanos) {
    wallErrorNanos += nanos;
    clock.jump(nanos);
  }

  public void shiftWallClock(long nanos) {
    clock.jump(nanos);
  }

  /// Ends all faults.
  void heal() {
    taskNanosMin = 0;
    syncNanosMin = 0;
    setClockRate(1000);
    misadjustWallClock(-wallErrorNanos);
    restoreSyncs();
    nextCommandNanos = 0;
    reads.end();
    logReads.end();
    syncs.end();
    stalled.open();
    background.open();
    paused.open();
  }

  // ---- clocks

  /// The monotonic clock, in nanoseconds since the simulation began.
  public long monotonic() {
    return clock.monotonic();
  }

  /// The wall clock, in nanoseconds since 1970. Nodes do not see it.
  public long wallClock() {
    return clock.wall();
  }

  /// The world time at which the monotonic clock was behind its present time by this much.
  public long worldTimeBefore(Duration ownTime) {
    return clock.before(ownTime.toNanos());
  }

  // ---- delays

  void removeRandomDelays() {
    hasRandomDelays = false;
  }

  private long randomDelay(long nanosMax) {
    return hasRandomDelays ? random.nextLong(nanosMax) : 0;
  }

  /// Runs an action when the pause has ended.
  void afterPause(Runnable action) {
    paused.whenOpen(action);
  }

  boolean isPaused() {
    return paused.isClosed();
  }

  public void endPause() {
    paused.open();
  }

  /// Runs an action when a waiting thread has woken up.
  void afterWakeUp(Runnable action) {
    queue.after(randomDelay(WAKE_UP_NANOS_MAX), action);
  }

  /// Runs an action when news from elsewhere in the cluster has arrived.
  void afterPropagation(Runnable action) {
    queue.after(randomDelay(PROPAGATION_NANOS_MAX), action);
  }

  /// Runs an action after this time on the machine's clock.
  void afterOwnTime(long nanos, Runnable action) {
    queue.after(clock.worldTime(nanos), action);
  }

  /// Runs an action when a sync that begins now is complete.
  void afterSync(Runnable action) {
    queue.after(
        syncNanosMin + randomDelay(syncNanosMax),
        () -> syncs.afterOperation(() -> stalled.whenOpen(action)));
  }

  /// Runs an action when a command in the background has computed; without a fault, at once.
  void afterComputing(Runnable action) {
    if (nextCommandNanos == 0) {
      action.run();
    } else {
      queue.after(nextCommandNanos, action);
      nextCommandNanos = 0;
    }
  }

  /// Runs an action when it is the turn of a background task.
  void inBackground(Runnable action) {
    queue.after(
        taskNanosMin + randomDelay(TASK_NANOS_MAX),
        () -> background.whenOpen(() -> stalled.whenOpen(action)));
  }
}
