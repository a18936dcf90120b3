package io.quorate.server.call.admission;

import io.quorate.memory.Account;
import io.quorate.server.call.Effect;
import io.quorate.server.keyspace.Keyspace;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Whether a hosted keyspace is in use, and its windows. Kinds of requests that take different
/// times on an idle cluster have a window each.
final class KeyspaceTurns {
  private final RequestWindow localReads;
  private final RequestWindow reads;
  private final RequestWindow writes;
  private volatile boolean hasNewRequests;
  private volatile Runnable requestVisit = () -> {};

  // Used on the node's thread.
  private long revision;

  KeyspaceTurns(int windowMin, Account commands, LongSupplier clock) {
    this.localReads = new RequestWindow(windowMin, commands, clock);
    this.reads = new RequestWindow(windowMin, commands, clock);
    this.writes = new RequestWindow(windowMin, commands, clock);
  }

  /// Sets the replica, which is another one after a keyspace was created again.
  void follow(Keyspace keyspace) {
    requestVisit = keyspace::requestVisit;
  }

  /// To be called after a request was offered to its window.
  void requestVisit() {
    requestVisit.run();
  }

  /// A new revision shows the writes at other members.
  void noteRevision(long present) {
    if (revision != 0 && present != revision) {
      noteRequest();
    }
    revision = present;
  }

  void noteRequest() {
    if (!hasNewRequests) {
      hasNewRequests = true;
    }
  }

  /// A request that may wait for other clients must not hold a turn.
  @Nullable RequestWindow window(Effect effect) {
    return switch (effect) {
      case LOCAL_READ -> localReads;
      case READ -> reads;
      case SESSION, FREE, ADD -> writes;
      case WAIT, LOCAL_REPORT, REPORT, INSPECT, FOLLOW, ADMINISTER -> null;
    };
  }

  /// Maintains the windows, and returns whether there were requests since the last call.
  boolean maintain() {
    boolean hadRequests = hasNewRequests;
    if (hadRequests) {
      hasNewRequests = false;
    }
    localReads.maintain();
    reads.maintain();
    writes.maintain();
    return hadRequests;
  }

  boolean isAtRest() {
    return !hasNewRequests && localReads.isAtRest() && reads.isAtRest() && writes.isAtRest();
  }

  int waitingCount() {
    return localReads.waitingCount() + reads.waitingCount() + writes.waitingCount();
  }
}
