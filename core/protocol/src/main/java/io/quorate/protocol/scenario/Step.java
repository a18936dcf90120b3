package io.quorate.protocol.scenario;

import io.quorate.protocol.NodeId;
import java.util.List;
import java.util.Optional;

/// One server takes one input, or a command changes the network, the clock or a disk.
///
/// @param kind the cause
/// @param at the virtual time in nanoseconds
/// @param node the server concerned; empty if all are
/// @param packet the message that arrives, or that is lost
/// @param text what happens, or the message
/// @param why why the message is lost, or why the command has no effect
/// @param told what follows, line by line
/// @param sent the messages that are under way from now on
/// @param state the server afterwards, if it has changed
public record Step(
    Kind kind,
    long at,
    Optional<NodeId> node,
    Optional<Packet> packet,
    String text,
    String why,
    List<String> told,
    List<Packet> sent,
    Optional<NodeState> state) {
  public enum Kind {
    /// A message arrives.
    MESSAGE,
    /// A message is lost.
    LOST,
    /// A timer runs out.
    TIMER,
    /// A client, an operator or the server's host asks for something.
    CLIENT,
    /// A write completes, or time passes.
    NODE,
    /// A fault begins or ends.
    FAULT,
    /// The command has found nothing to act on.
    IDLE,
    /// The command describes all servers.
    LOOK
  }

  public Step {
    told = List.copyOf(told);
    sent = List.copyOf(sent);
  }
}
