package io.quorate.server.keyspace;

import io.quorate.server.base.visit.Visit;
import io.quorate.server.base.visit.VisitQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// Does the periodic work of a server for those keyspaces that have some.
///
/// A keyspace is visited after its replica has committed or applied entries, after a change of its
/// leader, its members or its entry in the catalogue, on [request][Keyspace#requestVisit], and at
/// the time that its last visit has named. A visit performs all [KeyspaceDuty]s.
///
/// Invariant: no keyspace [has work without being queued][#isForgotten]. Used on the node's thread.
public final class KeyspaceVisits {
  private final VisitQueue queue = new VisitQueue();
  private final List<KeyspaceDuty> duties = new ArrayList<>();
  private final ActivityJournal journal = new ActivityJournal();
  private final LongSupplier now;
  private long layoutVersion;

  /// @param now the node's time
  public KeyspaceVisits(LongSupplier now) {
    this.now = now;
  }

  /// To be called before the first [#runDue].
  public void add(KeyspaceDuty duty) {
    duties.add(duty);
  }

  /// To be called several times a second.
  public void runDue() {
    queue.runDue(now.getAsLong());
  }

  /// Grows when a keyspace is hosted or released, and when its leader, epoch, members or entry
  /// change. A result that depends only on these stays valid until then.
  public long layoutVersion() {
    return layoutVersion;
  }

  /// How many visits there have been, those for leases included.
  public long count() {
    return queue.runCount();
  }

  /// Whether a keyspace has work for which it is not queued. For the simulator.
  public boolean isForgotten(Keyspace keyspace) {
    // A command on another thread changes the store before the status shows it.
    return keyspace.status().lagEntries() <= 0
        && !keyspace.isQueuedFor(nextVisit(keyspace), now.getAsLong());
  }

  public ActivityJournal journal() {
    return journal;
  }

  VisitQueue queue() {
    return queue;
  }

  void noteLayoutChange() {
    layoutVersion++;
  }

  /// Returns the time of the next visit.
  long visit(Keyspace keyspace) {
    journal.note(keyspace);
    for (KeyspaceDuty duty : duties) {
      duty.perform(keyspace);
    }
    return nextVisit(keyspace);
  }

  private long nextVisit(Keyspace keyspace) {
    for (KeyspaceDuty duty : duties) {
      if (duty.isPending(keyspace)) {
        return Visit.NOW;
      }
    }
    return keyspace.nextMaintenance();
  }

  void forget(Keyspace keyspace) {
    journal.remove(keyspace);
    noteLayoutChange();
    duties.forEach(duty -> duty.forget(keyspace));
  }
}
