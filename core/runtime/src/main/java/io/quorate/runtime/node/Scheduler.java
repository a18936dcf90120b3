package io.quorate.runtime.node;

import io.quorate.runtime.replica.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Decides at which replicas a run of the node looks, so that its cost follows the work and not the
/// number of groups.
///
/// Invariant: between two runs, a replica that [is due][Replica#isDue] is in the ready queue, and
/// any other one is there or has a timer that expires by its [deadline][Replica#nextDeadline]. For
/// that, whatever gives a replica work or an earlier deadline has to
/// [activate][io.quorate.runtime.group.Mailbox#activate] it. The simulator checks this with
/// [#findUnqueued].
///
/// Owned by the node's thread.
final class Scheduler {
  private static final long NEVER = Long.MAX_VALUE;

  /// Between two steps of the state machines' maintenance. A step takes a fraction of that, so that
  /// the requests on all nodes of a machine hardly wait for it.
  private static final long MAINTENANCE_PAUSE_NANOS = 1_000_000;

  private static final class Slot {
    final Replica<?, ?> replica;
    final long group;
    boolean isReady;

    /// Must not change while the slot is among the timers.
    long expiresAt = NEVER;

    Slot(Replica<?, ?> replica) {
      this.replica = replica;
      this.group = replica.group();
    }
  }

  private final IdentityHashMap<Replica<?, ?>, Slot> slots = new IdentityHashMap<>();

  /// The slots that have a deadline, the earliest first.
  private final NavigableSet<Slot> timers =
      new TreeSet<>(
          Comparator.<Slot>comparingLong(slot -> slot.expiresAt)
              .thenComparingLong(slot -> slot.group));

  /// The ready queue, in the order of activation. It may hold replicas that have left since.
  private List<Slot> ready = new ArrayList<>();

  /// An empty list, which [#runMaintenance] swaps with the ready queue.
  private List<Slot> spare = new ArrayList<>();

  void add(Replica<?, ?> replica) {
    Slot slot = new Slot(replica);
    slots.put(replica, slot);
    queue(slot);
  }

  void remove(Replica<?, ?> replica) {
    Optional.ofNullable(slots.remove(replica)).ifPresent(slot -> setTimer(slot, NEVER));
  }

  /// A replica has something to do, or an earlier deadline.
  void activate(Replica<?, ?> replica) {
    Slot slot = slots.get(replica);
    if (slot != null) {
      queue(slot);
    }
  }

  private void queue(Slot slot) {
    if (!slot.isReady) {
      slot.isReady = true;
      ready.add(slot);
    }
  }

  // ---- during a run, in this order

  /// Queues the replicas whose deadlines have come.
  void expireTimers(long now) {
    while (!timers.isEmpty() && timers.first().expiresAt <= now) {
      Slot slot = timers.removeFirst();
      slot.expiresAt = NEVER;
      queue(slot);
    }
    forEachReady(replica -> replica.expireTimers(now));
  }

  /// Includes the replicas that the action activates.
  void forEachReady(Consumer<Replica<?, ?>> action) {
    for (int i = 0; i < ready.size(); i++) {
      Replica<?, ?> replica = ready.get(i).replica;
      if (replica.isHosted()) {
        action.accept(replica);
      }
    }
  }

  /// Gives each ready replica a step of maintenance. Those that are done then leave the queue, and
  /// wait for their timers.
  void runMaintenance() {
    List<Slot> visited = ready;
    ready = spare;
    for (Slot slot : visited) {
      Replica<?, ?> replica = slot.replica;
      boolean hasMore = replica.isHosted() && replica.runMaintenance();
      if (replica.isHosted()) {
        slot.isReady = false;
        setTimer(slot, replica.nextDeadline());
        if (hasMore || replica.isDue()) {
          queue(slot);
        }
      }
    }
    visited.clear();
    spare = visited;
  }

  private void setTimer(Slot slot, long deadline) {
    if (slot.expiresAt == deadline) {
      return;
    }
    if (slot.expiresAt != NEVER) {
      timers.remove(slot);
    }
    slot.expiresAt = deadline;
    if (deadline != NEVER) {
      timers.add(slot);
    }
  }

  /// Whether a replica has asked for a step after its turn in this run.
  boolean isStepDue() {
    for (Slot slot : ready) {
      if (slot.replica.isHosted() && slot.replica.isDue()) {
        return true;
      }
    }
    return false;
  }

  /// When the node has to run again at the latest, if no step is due.
  long nextDeadline(long now) {
    long expiresAt = timers.isEmpty() ? NEVER : timers.first().expiresAt;
    return ready.isEmpty() ? expiresAt : Math.min(expiresAt, now + MAINTENANCE_PAUSE_NANOS);
  }

  /// The first group that breaks the invariant. This looks at all replicas.
  Optional<Long> findUnqueued() {
    return slots.values().stream()
        .filter(slot -> !slot.isReady)
        .filter(slot -> slot.replica.isDue() || slot.replica.nextDeadline() < slot.expiresAt)
        .map(slot -> slot.group)
        .min(Comparator.naturalOrder());
  }
}
