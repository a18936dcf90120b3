package io.quorate.protocol.scenario;

import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;

/// A message under way. Copies of a message have numbers of their own.
public record Packet(long number, NodeId from, NodeId to, Message message) {
  /// The name of the message's type, such as `Vote`.
  public String kind() {
    return message.getClass().getSimpleName();
  }

  boolean isOnLinkOf(Packet other) {
    return from.equals(other.from) && to.equals(other.to);
  }

  @Override
  public String toString() {
    return from + " -> " + to + " " + message;
  }
}
