package io.quorate.runtime.port;

import io.quorate.net.Alarm;
import io.quorate.net.NodeLoop;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Runs a task on an event loop again and again: soon after each [#wakeUp], and when the time comes
/// that the task itself has asked for.
///
/// If that time is long past, the thread was busy or had no processor, and what has arrived
/// meanwhile is still in the sockets. The loop reads them before the task runs. Otherwise the task
/// would take its own delay for the silence of its peers.
///
/// Owned by the loop, except for [#wakeUp] and [#now].
public final class LoopTask {
  /// Far less than an election timeout, and more than a busy loop's usual delay.
  static final Duration LATE = Duration.ofMillis(20);

  /// One run of the task.
  ///
  /// @param beganAt by [#now]
  record Run(Thread thread, long beganAt) {}

  private final NodeLoop loop;
  private final LongSupplier task;
  private final long startedAt = System.nanoTime();
  private final AtomicBoolean woken = new AtomicBoolean();
  private volatile @Nullable Run present;
  private @Nullable Alarm alarm;
  private long alarmAt = Long.MAX_VALUE;

  /// The next run waits until the loop has read its sockets.
  private boolean isPostponed;

  /// @param task returns when to run again at the latest, by [#now]; [Long#MAX_VALUE] for never.
  ///   Must not throw
  public LoopTask(NodeLoop loop, LongSupplier task) {
    this.loop = loop;
    this.task = task;
  }

  /// Makes the task run once, soon. May be called by any thread. Calls before that run are
  /// combined.
  public void wakeUp() {
    if (!woken.get() && woken.compareAndSet(false, true)) {
      loop.execute(this::runUnlessLate);
    }
  }

  /// The time in nanoseconds since this object was made. May be called by any thread.
  public long now() {
    return System.nanoTime() - startedAt;
  }

  /// Converts a time of [#now] to that of [System#nanoTime].
  public long toNanoTime(long time) {
    return time + startedAt;
  }

  /// The run that has not ended yet, if there is one. May be called by any thread.
  @Nullable Run presentRun() {
    return present;
  }

  private void runUnlessLate() {
    if (!postponeIfLate()) {
      run();
    }
  }

  /// The loop reads its sockets before it takes scheduled tasks, even those without a delay.
  private boolean postponeIfLate() {
    if (now() - LATE.toNanos() > alarmAt) {
      isPostponed = true;
      cancelAlarm();
      loop.schedule(Duration.ZERO, this::run);
    }
    return isPostponed;
  }

  private void run() {
    isPostponed = false;
    woken.set(false);
    present = new Run(Thread.currentThread(), now());
    long deadline = task.getAsLong();
    present = null;
    runAgainAt(deadline);
  }

  /// The deadline moves with every message of a leader, mostly further away. An alarm that rings
  /// too early is cheaper than setting it again each time.
  private void runAgainAt(long deadline) {
    if (deadline >= alarmAt) {
      return;
    }
    cancelAlarm();
    alarmAt = deadline;
    alarm = loop.schedule(Duration.ofNanos(Math.max(0, deadline - now())), this::ring);
  }

  private void ring() {
    alarm = null;
    if (!postponeIfLate()) {
      alarmAt = Long.MAX_VALUE;
      run();
    }
  }

  private void cancelAlarm() {
    if (alarm != null) {
      alarm.cancel();
    }
    alarmAt = Long.MAX_VALUE;
  }
}
