package io.quorate.simulator.event;

import io.quorate.protocol.NodeId;

/// One direction between two nodes.
public record Link(NodeId from, NodeId to) {
  public Link reverse() {
    return new Link(to, from);
  }
}
