package io.quorate.runtime.replica;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.KnownLeader;
import io.quorate.runtime.group.Mailbox;
import io.quorate.runtime.peer.KnownPeers;
import io.quorate.runtime.peer.Outbox;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;

/// Asks other nodes for heartbeats while a replica knows no leader.
///
/// A leader becomes quiescent without the members that do not respond, such as one whose node does
/// not host the group yet. Such a member has to wake it. Pre-votes do that only between nodes that
/// the member knows as voters, and its configuration may be empty or outdated.
///
/// The request is repeated after each election timeout. It may be lost, or arrive just before the
/// leader becomes quiescent. A removed replica asks, too, because it may be added again.
///
/// Owned by the node's thread.
final class WakeRequests {
  private final NodeContext context;
  private final KnownPeers knownPeers;
  private final Outbox outbox;
  private final long group;
  private final Engine engine;
  private final Mailbox mailbox;
  private final KnownLeader leader;
  private long nextAt;

  WakeRequests(NodeContext context, Peers peers, GroupState state) {
    this.context = context;
    this.knownPeers = peers.knownPeers();
    this.outbox = peers.outbox();
    this.group = state.group();
    this.engine = state.engine();
    this.mailbox = state.mailbox();
    this.leader = state.leader();
  }

  /// Asks this peer now, unless the leader is known or the peer gets this node's pre-votes.
  void ask(NodeId peer) {
    if (leader.isKnown()) {
      return;
    }
    Configuration known = engine.status().configuration();
    if (!known.isVoter(context.self()) || !known.isVoter(peer)) {
      outbox.send(peer, new PeerMessage.WakeRequest(group));
    }
  }

  /// Only a leader passes a request to its engine. Any other role would take it for a new
  /// connection and shorten its election timeout.
  void received(NodeId from) {
    if (leader.isSelf()) {
      mailbox.add(new Input.Connected(from));
    }
  }

  /// Makes the next requests due at once.
  void restart() {
    nextAt = 0;
  }

  void due(long now) {
    if (nextDeadline() <= now) {
      nextAt = now + context.electionTimeoutNanos();
      knownPeers.contacted().forEach(this::ask);
    }
  }

  long nextDeadline() {
    return leader.isKnown() ? Long.MAX_VALUE : nextAt;
  }
}
