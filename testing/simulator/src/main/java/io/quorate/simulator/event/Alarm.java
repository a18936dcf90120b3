package io.quorate.simulator.event;

import java.util.function.LongSupplier;

/// Runs a node when its deadline has come.
///
/// A node changes its deadline with nearly every run, mostly to a later time. A pending event is
/// therefore kept as long as it is not too late, and looks at the deadline again when it fires.
public final class Alarm {
  /// Runs an action after a delay on the node's clock.
  public interface Timer {
    void after(long nanos, Runnable action);
  }

  private final LongSupplier clock;
  private final Timer timer;
  private final Runnable run;
  private long deadline = Long.MAX_VALUE;
  private long pending = Long.MAX_VALUE;

  /// @param clock the node's time in nanoseconds
  public Alarm(LongSupplier clock, Timer timer, Runnable run) {
    this.clock = clock;
    this.timer = timer;
    this.run = run;
  }

  /// Replaces the deadline, a time on the node's clock; [Long#MAX_VALUE] for none.
  public void set(long next) {
    deadline = next;
    schedule();
  }

  private void schedule() {
    if (deadline < pending) {
      long time = deadline;
      pending = time;
      timer.after(Math.max(0, time - clock.getAsLong()), () -> fire(time));
    }
  }

  private void fire(long time) {
    if (time != pending) {
      return; // replaced by an earlier one
    }
    pending = Long.MAX_VALUE;
    if (deadline <= clock.getAsLong()) {
      run.run();
    } else {
      schedule();
    }
  }
}
