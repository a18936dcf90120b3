package io.quorate.runtime.snapshot;

import io.quorate.runtime.group.Mailbox;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;

/// The groups of a node write their snapshots one after the other, because they share a disk.
///
/// Those that have to wait get their turns in the order in which they have asked. Without that, a
/// group with much traffic would always be first, and the log would keep everything that the others
/// still need of it.
///
/// A group that executes a long command when its turn comes cannot use it. The next group goes on,
/// and the late one begins as soon as it can, even beside another one: such commands may follow
/// each other, and it would hardly ever be free at the right moment. A group is represented by its
/// [Mailbox]. Owned by the node's thread.
public final class SnapshotTurns {
  private final SequencedSet<Mailbox> waitingGroups = new LinkedHashSet<>();

  /// The groups whose turn has come while they executed a long command.
  private final Set<Mailbox> lateGroups = new HashSet<>();

  private int underWay;

  /// Returns true if the group may begin its snapshot now, and otherwise queues the group.
  boolean claim(Mailbox group) {
    if (lateGroups.contains(group)
        || isTurnOf(group)
        || (underWay == 0 && waitingGroups.isEmpty())) {
      return true;
    }
    waitingGroups.add(group);
    return false;
  }

  /// Whether a group waits for its turn.
  public boolean hasQueue() {
    return !waitingGroups.isEmpty();
  }

  private boolean isTurnOf(Mailbox group) {
    return underWay == 0 && !waitingGroups.isEmpty() && waitingGroups.getFirst() == group;
  }

  void begin(Mailbox group) {
    waitingGroups.remove(group);
    lateGroups.remove(group);
    underWay++;
  }

  void end() {
    underWay--;
    callNext();
  }

  /// The group executes a long command.
  void passTurn(Mailbox group) {
    if (isTurnOf(group)) {
      waitingGroups.removeFirst();
      lateGroups.add(group);
      callNext();
    }
  }

  /// The group needs no snapshot any more.
  void withdraw(Mailbox group) {
    lateGroups.remove(group);
    if (!waitingGroups.isEmpty() && waitingGroups.remove(group)) {
      callNext();
    }
  }

  private void callNext() {
    if (underWay == 0 && !waitingGroups.isEmpty()) {
      waitingGroups.getFirst().requestStep();
    }
  }
}
