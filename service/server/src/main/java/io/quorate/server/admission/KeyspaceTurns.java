package io.quorate.server.admission;

import io.quorate.memory.Account;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Whether a hosted keyspace is in use, and its windows. Kinds of requests that take different
/// times on an idle cluster have a window each.
final class KeyspaceTurns {
  /// A keyspace stays active for so long, so that a client with rare requests is protected, too.
  private static final long ACTIVE_NANOS = Duration.ofSeconds(10).toNanos();

  private final RequestWindow localReads;
  private final RequestWindow reads;
  private final RequestWindow writes;
  private volatile boolean hasNewRequests;

  // Used on the node's thread.
  private long revision;
  private long activeUntil;
  private boolean isActive;

  KeyspaceTurns(int windowMin, Account commands, LongSupplier clock) {
    this.localReads = new RequestWindow(windowMin, commands, clock);
    this.reads = new RequestWindow(windowMin, commands, clock);
    this.writes = new RequestWindow(windowMin, commands, clock);
    this.activeUntil = clock.getAsLong();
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

  @Nullable RequestWindow window(RequestKind kind) {
    return switch (kind) {
      case LOCAL_READ -> localReads;
      case READ -> reads;
      case WRITE, RELEASE -> writes;
      case BLOCKING, UNLIMITED -> null;
    };
  }

  /// Maintains the windows, and returns whether the keyspace is active. No request waits in an
  /// inactive keyspace.
  boolean maintain(long now) {
    if (hasNewRequests) {
      hasNewRequests = false;
      activeUntil = now + ACTIVE_NANOS;
    }
    boolean wasActive = isActive; // the process may have been paused since the last call
    isActive = activeUntil - now > 0;
    if (isActive || wasActive) {
      localReads.maintain();
      reads.maintain();
      writes.maintain();
    }
    return isActive;
  }

  int waitingCount() {
    return localReads.waitingCount() + reads.waitingCount() + writes.waitingCount();
  }
}
