package io.quorate.simulator.event;

import java.util.function.Supplier;

/// Receives the events of a trace as they happen.
@FunctionalInterface
public interface TraceListener {
  /// @param at when it happens, in nanoseconds since the simulation began
  /// @param since when a message was sent; otherwise the same as `at`
  /// @param node the node concerned, or the receiver of a message; 0 for all nodes
  /// @param peer the sender of a message, otherwise 0
  /// @param text builds the description, which takes time
  void onEvent(
      long at, long since, TraceEvent.Kind kind, long node, long peer, Supplier<String> text);
}
