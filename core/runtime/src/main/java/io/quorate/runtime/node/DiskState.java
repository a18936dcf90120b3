package io.quorate.runtime.node;

import io.quorate.runtime.codec.PeerMessage.NodeHealth.LogSpace;
import io.quorate.runtime.event.NodeEvent;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Tells whether a node's log has room and its disk works, and reports changes as events.
///
/// Owned by the node's thread.
public final class DiskState {
  private final long stallNanos;
  private final Consumer<NodeEvent> events;
  private final Ports.Log log;
  private final Writes writes;
  private final Runnable wakeUp;
  private boolean hadRoom = true;

  /// The groups that cannot write their state files, and have little memory left.
  private final Set<Long> groupsWithoutRoom = new HashSet<>();

  private volatile boolean areFilesFull;

  /// Since when a write has been under way, if that is longer than an election timeout. Read by any
  /// thread.
  private volatile Optional<Long> stalledSince = Optional.empty();

  DiskState(
      Ports.Log log,
      Writes writes,
      Duration stallTimeout,
      Consumer<NodeEvent> events,
      Runnable wakeUp) {
    this.wakeUp = wakeUp;
    this.stallNanos = stallTimeout.toNanos();
    this.events = events;
    this.log = log;
    this.writes = writes;
  }

  /// Whether a write took too long when [#run] was last called. May be called by any thread.
  public boolean stalls() {
    return stalledSince.isPresent();
  }

  /// Whether a group cannot write its state files. May be called by any thread.
  public boolean areFilesFull() {
    return areFilesFull;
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
        wakeUp.run();
      }
    }
  }

  LogSpace room() {
    if (!isFull()) {
      return LogSpace.COMMANDS;
    }
    return log.reserveExhausted() ? LogSpace.VOTES : LogSpace.ENTRIES;
  }

  void run(long now) {
    boolean hasRoom = !isFull();
    if (hasRoom != hadRoom) {
      hadRoom = hasRoom;
      events.accept(hasRoom ? new NodeEvent.DiskSpaceFreed() : new NodeEvent.DiskFull());
    }
    Optional<Long> waitingSince = writes.waitingSince().filter(since -> now - since >= stallNanos);
    if (waitingSince.isPresent()) {
      if (stalledSince.isEmpty()) {
        stalledSince = waitingSince;
        events.accept(new NodeEvent.DiskStalled());
      }
    } else if (stalledSince.isPresent()) {
      events.accept(new NodeEvent.DiskResumed(Duration.ofNanos(now - stalledSince.get())));
      stalledSince = Optional.empty();
    }
  }
}
