package io.quorate.server.base.visit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;

/// A ready queue and a set of timers for [Visit]s. Used on the node's thread.
public final class VisitQueue {
  final Queue<Visit> requested = new ConcurrentLinkedQueue<>();
  final NavigableSet<Visit> timers =
      new TreeSet<>(Comparator.comparingLong(Visit::dueAt).thenComparingLong(Visit::number));

  private long lastNumber;
  private long runCount;

  /// A new visit, which is neither requested nor scheduled.
  public Visit add(Runnable action) {
    return new Visit(this, ++lastNumber, action);
  }

  /// Runs the visits that are requested or due, once each. Those that are queued meanwhile wait for
  /// the next call.
  ///
  /// @param now the node's time
  public void runDue(long now) {
    List<Visit> due = new ArrayList<>();
    for (Visit visit = requested.poll(); visit != null; visit = requested.poll()) {
      visit.scheduleAt(Visit.NEVER);
      due.add(visit);
    }
    while (!timers.isEmpty() && timers.first().dueAt() <= now) {
      due.add(timers.first());
      due.getLast().scheduleAt(Visit.NEVER);
    }
    runCount += due.size();
    due.forEach(Visit::run);
  }

  /// How many visits have run.
  public long runCount() {
    return runCount;
  }
}
