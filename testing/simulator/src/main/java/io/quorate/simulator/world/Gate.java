package io.quorate.simulator.world;

import io.quorate.simulator.event.EventQueue;
import java.util.ArrayList;
import java.util.List;

/// Holds back actions while it is closed, for example those of a paused process. Opening it runs
/// them all.
final class Gate {
  private final EventQueue queue;
  private List<Runnable> held = new ArrayList<>();
  private long closedUntil;

  Gate(EventQueue queue) {
    this.queue = queue;
  }

  boolean isClosed() {
    return closedUntil > queue.now();
  }

  /// Closes it at least until this time.
  void closeUntil(long time) {
    if (time > closedUntil) {
      closedUntil = time;
      queue.at(
          time,
          () -> {
            if (!isClosed()) {
              open();
            }
          });
    }
  }

  void open() {
    closedUntil = 0;
    List<Runnable> released = held;
    held = new ArrayList<>();
    released.forEach(Runnable::run);
  }

  /// Runs an action now, or when the gate opens.
  void whenOpen(Runnable action) {
    if (isClosed()) {
      held.add(action);
    } else {
      action.run();
    }
  }
}
