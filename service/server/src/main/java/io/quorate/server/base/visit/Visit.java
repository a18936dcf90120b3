package io.quorate.server.base.visit;

import java.util.concurrent.atomic.AtomicBoolean;

/// An action that its [VisitQueue] runs on request, or at a time. A run consumes both, so the
/// action schedules the next one.
///
/// Used on the node's thread, except for [#request]. Times are the node's nanoseconds.
public final class Visit {
  /// The time of work for the next run of the queue.
  public static final long NOW = Long.MIN_VALUE;

  /// The time if there is no work until something changes.
  public static final long NEVER = Long.MAX_VALUE;

  private final VisitQueue queue;
  private final long number;
  private final Runnable action;
  private final AtomicBoolean isRequested = new AtomicBoolean();
  private long dueAt = NEVER;
  private boolean isCancelled;

  Visit(VisitQueue queue, long number, Runnable action) {
    this.queue = queue;
    this.number = number;
    this.action = action;
  }

  /// Queues the visit for the next run. From any thread; a repetition only reads a flag.
  public void request() {
    if (!isRequested.get() && isRequested.compareAndSet(false, true)) {
      queue.requested.add(this);
    }
  }

  /// Replaces the visit's time. A request stays in force.
  public void scheduleAt(long time) {
    if (time == dueAt || isCancelled) {
      return;
    }
    if (dueAt != NEVER) {
      queue.timers.remove(this);
    }
    dueAt = time;
    if (time != NEVER) {
      queue.timers.add(this);
    }
  }

  /// Whether the visit runs in time for work that is due then.
  public boolean isQueuedFor(long time, long now) {
    return isRequested.get() || dueAt <= Math.max(time, now);
  }

  /// The action never runs again.
  public void cancel() {
    scheduleAt(NEVER);
    isCancelled = true;
  }

  long number() {
    return number;
  }

  long dueAt() {
    return dueAt;
  }

  void run() {
    isRequested.set(false); // first, so that no request is lost
    if (!isCancelled) {
      action.run();
    }
  }
}
