package io.quorate.runtime.snapshot;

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
/// each other, and it would hardly ever be free at the right moment.
///
/// Owned by the node's thread.
public final class SnapshotTurns {
  private final SequencedSet<Snapshots> waiting = new LinkedHashSet<>();

  /// Those whose turn has come while they executed a long command.
  private final Set<Snapshots> late = new HashSet<>();

  private int underWay;

  /// Whether a snapshot that is due may begin now. If not, its group waits for its turn.
  boolean mayBegin(Snapshots group) {
    if (late.contains(group) || isTurnOf(group) || (underWay == 0 && waiting.isEmpty())) {
      return true;
    }
    waiting.add(group);
    return false;
  }

  private boolean isTurnOf(Snapshots group) {
    return underWay == 0 && !waiting.isEmpty() && waiting.getFirst() == group;
  }

  void begin(Snapshots group) {
    waiting.remove(group);
    late.remove(group);
    underWay++;
  }

  void end() {
    underWay--;
    callNext();
  }

  /// The group executes a long command.
  void cannotBegin(Snapshots group) {
    if (isTurnOf(group)) {
      waiting.removeFirst();
      late.add(group);
      callNext();
    }
  }

  /// The group needs no snapshot any more.
  void withdraw(Snapshots group) {
    late.remove(group);
    if (!waiting.isEmpty() && waiting.remove(group)) {
      callNext();
    }
  }

  private void callNext() {
    if (underWay == 0 && !waiting.isEmpty()) {
      waiting.getFirst().requestStep();
    }
  }
}
