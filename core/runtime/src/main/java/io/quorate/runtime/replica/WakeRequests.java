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
import io.quorate.runtime.peer.NodeHeartbeats;
import io.quorate.runtime.peer.Outbox;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import java.util.List;

/// Asks other nodes for heartbeats while a replica knows no leader.
///
/// A leader becomes quiescent without the members that do not respond, such as one whose node does
/// not host the group yet. Such a member has to wake it. Pre-votes do that only between nodes that
/// the member knows as voters, and its configuration may be empty or outdated.
///
/// The request is repeated after each election timeout. It may be lost, or arrive just before the
/// leader becomes quiescent.
///
/// A removed replica does not repeat it, because no leader would ever respond. But it may be added
/// again and miss that. So it asks once more whenever it is [prompted][#prompt]: a quiescent leader
/// sends the same request to the members that it has left behind. A silent node gets only its node
/// heartbeats, so that a member that is down costs nothing for each group.
///
/// Owned by the node's thread.
final class WakeRequests {
  private final NodeContext context;
  private final KnownPeers knownPeers;
  private final Outbox outbox;
  private final NodeHeartbeats heartbeats;
  private final long group;
  private final Engine engine;
  private final Mailbox mailbox;
  private final KnownLeader leader;
  private long nextAt;

  /// Whether the replica asks once more, even if it is removed.
  private boolean isPrompted;

  WakeRequests(NodeContext context, Peers peers, GroupState state) {
    this.context = context;
    this.knownPeers = peers.knownPeers();
    this.outbox = peers.outbox();
    this.heartbeats = peers.heartbeats();
    this.group = state.group();
    this.engine = state.engine();
    this.mailbox = state.mailbox();
    this.leader = state.leader();
  }

  /// Asks this peer now, unless the leader is known or the peer gets this node's pre-votes.
  void ask(NodeId peer) {
    if (!leader.isKnown() && getsNoPreVotes(peer)) {
      send(peer);
    }
  }

  private boolean getsNoPreVotes(NodeId peer) {
    Configuration known = engine.status().configuration();
    return !known.isVoter(context.self()) || !known.isVoter(peer);
  }

  /// Otherwise a timer would only wake each of thousands of groups that wait for their election.
  private boolean hasPeerToAsk() {
    return knownPeers.contacted().stream().anyMatch(this::getsNoPreVotes);
  }

  private void send(NodeId peer) {
    outbox.send(peer, new PeerMessage.WakeRequest(group));
  }

  /// Only a leader passes a request to its engine. Any other role would take it for a new
  /// connection and shorten its election timeout.
  void received(NodeId from) {
    if (leader.isSelf()) {
      mailbox.add(new Input.Connected(from));
    } else {
      var _ = prompt();
    }
  }

  /// Lets a removed replica ask once more, unless it has just done so: two removed replicas would
  /// answer each other for ever.
  ///
  /// @return whether requests have become due
  boolean prompt() {
    boolean isNew = !isPrompted && !leader.isKnown() && nextAt <= context.now();
    isPrompted |= isNew;
    return isNew;
  }

  /// Makes the next requests due at once.
  void restart() {
    nextAt = 0;
    isPrompted = true;
  }

  void due(long now) {
    if (nextDeadline() <= now) {
      nextAt = now + context.electionTimeoutNanos();
      isPrompted = false;
      knownPeers.contacted().forEach(this::ask);
      leftBehind().forEach(this::send);
    }
  }

  long nextDeadline() {
    if (!leader.isKnown() && !hasPeerToAsk()) {
      return Long.MAX_VALUE;
    }
    boolean asks = leader.isKnown() ? !leftBehind().isEmpty() : isPrompted || !isRemoved();
    return asks ? nextAt : Long.MAX_VALUE;
  }

  private List<NodeId> leftBehind() {
    List<NodeId> all = engine.leftBehind();
    return all.isEmpty() ? all : all.stream().filter(peer -> !heartbeats.isSilent(peer)).toList();
  }

  /// A leader of an earlier release does not ask the members that it has left behind.
  private boolean isRemoved() {
    Configuration known = engine.status().configuration();
    return !known.equals(Configuration.UNKNOWN)
        && !known.isMember(context.self())
        && knownPeers.areAtLeast(PeerMessage.Version.WAKE_BY_LEADER, known.voters());
  }
}
