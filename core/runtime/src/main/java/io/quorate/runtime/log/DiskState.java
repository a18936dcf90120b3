package io.quorate.runtime.log;

import io.quorate.runtime.codec.PeerMessage.NodeHealth.LogSpace;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// Tells whether a node's log has room and its disk works, and reports changes as events.
///
/// Owned by the node's thread.
public final class DiskState {
  private final NodeContext context;
  private final long stallNanos;

  private final Ports.Log log;
  private final Writes writes;

  private boolean hadRoom = true;

  /// The groups that cannot write their state files, and have little memory left.
  private final Set<Long> groupsWithoutRoom = new HashSet<>();

  private volatile boolean areFilesFull;

  /// Since when a write has been under way, if that is longer than an election timeout. Read by any
  /// thread.
  private volatile Optional<Long> stalledSince = Optional.empty();

  DiskState(NodeContext context, Ports.Log log, Writes writes) {
    this.context = context;
    this.log = log;
    this.writes = writes;
    this.stallNanos = context.electionTimeoutNanos();
  }

  /// Whether a write took too long when [#run] was last called. May be called by any thread.
  public boolean stalls() {
    return stalledSince.isPresent();
  }

  /// Whether a group cannot write its state files. May be called by any thread.
  public boolean areFilesFull() {
    return areFilesFull;
  }

  /// See [Ports.Log#full].
  public boolean isLogFull() {
    return log.full();
  }

  /// See [Ports.Log#reserveExhausted].
  public boolean isReserveExhausted() {
    return log.reserveExhausted();
  }

  /// Whether the log or state files have no room.
  public boolean isFull() {
    return areFilesFull || log.full();
  }

  /// See [io.quorate.runtime.StateFiles#setDiskFull].
  public void setFullFor(long group, boolean isFull) {
    if (isFull || areFilesFull) {
      var _ = isFull ? groupsWithoutRoom.add(group) : groupsWithoutRoom.remove(group);
      if (areFilesFull == groupsWithoutRoom.isEmpty()) {
        areFilesFull = !areFilesFull;
        context.wakeUp();
      }
    }
  }

  public LogSpace room() {
    if (!isFull()) {
      return LogSpace.COMMANDS;
    }
    return log.reserveExhausted() ? LogSpace.VOTES : LogSpace.ENTRIES;
  }

  /// Throws if the log has failed. A node that has nothing to write would seem healthy otherwise.
  public void run(long now) {
    log.requireHealthy();
    boolean hasRoom = !isFull();
    if (hasRoom != hadRoom) {
      hadRoom = hasRoom;
      context.report(hasRoom ? new NodeEvent.DiskSpaceFreed() : new NodeEvent.DiskFull());
    }
    Optional<Long> waitingSince = writes.waitingSince().filter(since -> now - since >= stallNanos);
    if (waitingSince.isPresent()) {
      if (stalledSince.isEmpty()) {
        stalledSince = waitingSince;
        context.report(new NodeEvent.DiskStalled());
      }
    } else if (stalledSince.isPresent()) {
      context.report(new NodeEvent.DiskResumed(Duration.ofNanos(now - stalledSince.get())));
      stalledSince = Optional.empty();
    }
  }
}
