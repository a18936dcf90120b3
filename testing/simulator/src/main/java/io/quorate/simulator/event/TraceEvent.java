package io.quorate.simulator.event;

/// An event of a simulation, to be shown in a diagram or a trace file.
///
/// @param at when it happened, in nanoseconds since the simulation began
/// @param since when a message was sent; otherwise the same as `at`
/// @param node the node concerned, or the receiver of a message; 0 for all nodes
/// @param peer the sender of a message, otherwise 0
/// @param text a description
public record TraceEvent(long at, long since, Kind kind, long node, long peer, String text) {
  public enum Kind {
    /// A message arrived.
    MESSAGE,
    /// A message was lost, when it was sent or when it should have arrived.
    LOST,
    /// A node started, exited or changed its role.
    NODE,
    /// A fault began or ended.
    FAULT,
    /// A client sent a request or received an answer.
    CLIENT
  }
}
