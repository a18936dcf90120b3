package io.quorate.runtime.node;

import io.quorate.runtime.codec.PeerMessage.NodeHealth.LogSpace;
import io.quorate.runtime.event.NodeEvent;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// Tells whether a node's log has room and its disk works, and reports changes as events.
///
/// Owned by the node's thread.
public final class DiskState {
  private final long stallNanos;
  private final Consumer<NodeEvent> events;
  private final Ports.Log log;
  private final Writes writes;
  private boolean hadRoom = true;

  /// Since when a write has been under way, if that is longer than an election timeout. Read by any
  /// thread.
  private volatile Optional<Long> stalledSince = Optional.empty();

  DiskState(Ports.Log log, Writes writes, Duration stallTimeout, Consumer<NodeEvent> events) {
    this.stallNanos = stallTimeout.toNanos();
    this.events = events;
    this.log = log;
    this.writes = writes;
  }

  /// Whether a write took too long when [#run] was last called. May be called by any thread.
  public boolean stalls() {
    return stalledSince.isPresent();
  }

  LogSpace room() {
    if (!log.full()) {
      return LogSpace.COMMANDS;
    }
    return log.reserveExhausted() ? LogSpace.VOTES : LogSpace.ENTRIES;
  }

  void run(long now) {
    boolean hasRoom = !log.full();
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
