package io.quorate.protocol.scenario;

import io.quorate.protocol.Effect;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One process of a [World]: its state that a crash loses, and its disk.
final class Server {
  final NodeId id;
  final Disk disk;

  /// Empty while the server is down.
  Optional<Engine> engine = Optional.empty();

  /// Whether writes wait for the command `sync`.
  boolean slow;

  /// Writes that were begun and are not durable.
  final ArrayDeque<Effect.Persist> writing = new ArrayDeque<>();

  /// The running timers.
  final Map<Timer, RunningTimer> timers = new EnumMap<>(Timer.class);

  /// The state after the last step; empty before the first one.
  private Optional<NodeState> last = Optional.empty();

  Server(NodeId id, Disk disk) {
    this.id = id;
    this.disk = disk;
  }

  void stop() {
    engine = Optional.empty();
    writing.clear();
    timers.clear();
  }

  /// The state now, unless it is the same as at the last call.
  Optional<NodeState> newState() {
    Optional<NodeState> before = last;
    last = Optional.of(state());
    return last.equals(before) ? Optional.empty() : last;
  }

  NodeState state() {
    return engine.isPresent()
        ? new NodeState(true, disk.values(), disk.entries(), List.copyOf(timers.keySet()))
        : new NodeState(false, Collections.emptyMap(), durableEntries(), List.of());
  }

  private List<LogEntry> durableEntries() {
    return disk.entries().stream().filter(entry -> entry.held() != LogEntry.Held.VOLATILE).toList();
  }
}
