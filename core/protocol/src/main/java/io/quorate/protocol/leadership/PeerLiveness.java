package io.quorate.protocol.leadership;

import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Which other members a leader takes for alive. Normally each member has to answer heartbeats.
/// While the leader is quiescent there are none, and a member counts as alive as long as its node
/// is heard by this one.
final class PeerLiveness {
  private static final class Contact {
    long heardAt;

    /// The member was alive when the leader became quiescent, and its node has been heard since.
    /// This still counts after the leader wakes up, until it checks its quorum.
    boolean aliveByNode;

    /// Until then the member may still be quiescent, and have missed that the leader woke up.
    long awaitedUntil = Long.MIN_VALUE;

    /// The connection was lost, and since then there was no answer to a newer heartbeat. A new
    /// connection is not enough: a node that rebuilds its disk has one, but takes part in no group.
    boolean disconnected;

    /// The last heartbeat round that was sent before the connection was lost.
    long lastRound;
  }

  private final NodeId self;
  private final Set<NodeId> others;
  private final LongSupplier clock;
  private final long electionTimeoutNanos;
  private final Map<NodeId, Contact> contacts = new TreeMap<>();

  /// @param others a view of the leader's peers; call [#track] for each new one
  /// @param clock in nanoseconds, as in [io.quorate.protocol.Engine#step]
  PeerLiveness(NodeId self, Set<NodeId> others, LongSupplier clock, Duration electionTimeout) {
    this.self = self;
    this.others = others;
    this.clock = clock;
    this.electionTimeoutNanos = electionTimeout.toNanos();
  }

  private Contact of(NodeId member) {
    return Optional.ofNullable(contacts.get(member)).orElseThrow();
  }

  /// A new peer has an election timeout to be heard.
  void track(NodeId member) {
    Contact fresh = new Contact();
    fresh.heardAt = clock.getAsLong();
    contacts.put(member, fresh);
  }

  void heardFrom(NodeId member) {
    of(member).heardAt = clock.getAsLong();
  }

  /// The member has answered heartbeats up to this round. If its connection was lost, only an
  /// answer to a newer heartbeat shows that it lives: others may have been sent before it failed.
  void answered(NodeId member, long round) {
    Contact of = of(member);
    of.disconnected &= round <= of.lastRound;
  }

  /// Whether the member was heard within the last election timeout, or is alive by its node, or is
  /// the leader itself.
  boolean isAlive(NodeId member) {
    return isAliveByNode(member) || clock.getAsLong() - of(member).heardAt <= electionTimeoutNanos;
  }

  /// The members that are not alive, in order.
  List<NodeId> silent() {
    List<NodeId> silent = new ArrayList<>();
    for (NodeId member : others) {
      if (!isAlive(member)) {
        silent.add(member);
      }
    }
    return silent;
  }

  /// Stricter than [#isAlive], for decisions that can wait: the member must also be connected. A
  /// failed process loses its connections long before the election timeout has passed.
  boolean isAvailable(NodeId node) {
    return node.equals(self) || (others.contains(node) && !of(node).disconnected && isAlive(node));
  }

  /// There is a new connection to this node. Returns whether a peer there may have missed a message
  /// of a quiescent leader: it does not count as alive, or messages may have been lost with the
  /// connection before.
  boolean connected(NodeId node) {
    if (!others.contains(node)) {
      return false;
    }
    return of(node).disconnected || !of(node).aliveByNode;
  }

  /// @param lastRound the last heartbeat round that was sent
  void disconnected(NodeId node, long lastRound) {
    if (others.contains(node)) {
      of(node).disconnected = true;
      of(node).lastRound = lastRound;
    }
  }

  // ---- while the leader is quiescent

  /// From now on the members that are alive stay so as long as their nodes are heard.
  void quiesce() {
    others.forEach(member -> of(member).aliveByNode = isAlive(member));
  }

  /// Whether the member is alive because its node is heard, or is the leader itself.
  boolean isAliveByNode(NodeId member) {
    return member.equals(self) || of(member).aliveByNode;
  }

  /// Nothing is heard from this node any more. Returns whether it is a peer.
  boolean unresponsive(NodeId node) {
    boolean known = others.contains(node);
    if (known) {
      of(node).aliveByNode = false;
      of(node).awaitedUntil = Long.MIN_VALUE;
    }
    return known;
  }

  /// From now on each member has to answer heartbeats.
  void forgetNodeLiveness() {
    for (NodeId member : others) {
      Contact contact = of(member);
      if (contact.aliveByNode) {
        contact.aliveByNode = false;
        contact.awaitedUntil = clock.getAsLong() + electionTimeoutNanos;
      }
    }
  }

  /// Whether a member that does not answer may still be quiescent. Once messages are lost for more
  /// than an election timeout, its node notices and wakes it. A shorter loss tells neither node, so
  /// the leader has to outlast it.
  boolean isAwaited(NodeId member) {
    return clock.getAsLong() < of(member).awaitedUntil;
  }
}
