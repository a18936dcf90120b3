package io.quorate.simulator.world;

import io.quorate.simulator.event.Link;
import io.quorate.simulator.event.LinkState;

/// One direction between two machines, and the connection that the first has opened to the second.
final class Connection extends LinkState {
  private final Machine from;
  private final Machine to;
  private boolean open;
  private boolean accepted;
  private long attempts;

  Connection(Machine from, Machine to) {
    this.from = from;
    this.to = to;
  }

  Machine from() {
    return from;
  }

  Machine to() {
    return to;
  }

  Link link() {
    return new Link(from.id(), to.id());
  }

  boolean isOpen() {
    return open;
  }

  void open() {
    open = true;
  }

  void close() {
    open = false;
  }

  /// Whether the receiver has ever accepted a connection from the caller.
  boolean wasAccepted() {
    return accepted;
  }

  void accept() {
    accepted = true;
  }

  /// The receiver has a new disk, and does not know the caller.
  void forget() {
    accepted = false;
  }

  /// How often the first machine has tried to open it.
  long attempts() {
    return attempts;
  }

  void countAttempt() {
    attempts++;
  }
}
