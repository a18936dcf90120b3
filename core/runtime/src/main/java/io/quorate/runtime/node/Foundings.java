package io.quorate.runtime.node;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.peer.KnownPeers;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.replica.Replica;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Gives a group that is founded on running nodes its first leader without a timeout.
///
/// One founder campaigns at once. Each node chooses it by the group's number among the founders to
/// which it is connected, so the leaders of successive groups are spread evenly. If the nodes
/// choose differently, or the chosen one fails, the ordinary election follows.
///
/// The founders do not host the group at the same moment. So a node keeps the latest messages for
/// groups that it does not know, and delivers them if it founds the group within an election
/// timeout. To the protocols, these messages were delayed.
///
/// Owned by the node's thread.
final class Foundings {
  /// A message may refer to the whole frame in which it came, so each counts with that length.
  static final int FRAME_BYTES_MAX = 1 << 20;

  /// Bounds the number of messages, too.
  private static final int FRAME_BYTES_MIN = 1 << 10;

  private record Early(NodeId from, PeerMessage.Protocol message, int bytes, long arrivedAt) {}

  private final NodeContext context;
  private final KnownPeers knownPeers;

  /// Peers of which nothing was heard since a connection to or from them was lost.
  private final Set<NodeId> lost = new TreeSet<>();

  private final Deque<Early> early = new ArrayDeque<>();
  private long earlyBytes;

  Foundings(NodeContext context, KnownPeers knownPeers) {
    this.context = context;
    this.knownPeers = knownPeers;
  }

  void heard(NodeId peer) {
    if (!lost.isEmpty()) {
      lost.remove(peer);
    }
  }

  /// The peer may come back with another disk, so its messages do not outlast the connection.
  void disconnected(NodeId peer) {
    lost.add(peer);
    take(each -> each.from.equals(peer));
  }

  private boolean isReachable(NodeId node) {
    return node.equals(context.self())
        || (knownPeers.contacted().contains(node) && !lost.contains(node));
  }

  /// A message has arrived for a group of which this node has never had a replica.
  void arrivedEarly(NodeId from, PeerMessage.Protocol message, int frameBytes) {
    int bytes = Math.max(frameBytes, FRAME_BYTES_MIN);
    if (bytes <= FRAME_BYTES_MAX) {
      early.add(new Early(from, message, bytes, context.now()));
      earlyBytes += bytes;
      while (earlyBytes > FRAME_BYTES_MAX) {
        earlyBytes -= early.remove().bytes;
      }
    }
  }

  /// This node has begun to host a group that its log did not know.
  void founded(Replica<?, ?> replica, Configuration founders) {
    if (!founders.isVoter(context.self())) {
      return;
    }
    take(each -> context.now() - each.arrivedAt > context.electionTimeoutNanos());
    take(each -> each.message.group() == replica.group())
        .forEach(each -> replica.receive(each.from, each.message));
    List<NodeId> candidates = founders.voters().stream().filter(this::isReachable).toList();
    NodeId chosen = candidates.get(Math.floorMod(replica.group(), candidates.size()));
    if (chosen.equals(context.self())
        && candidates.size() > 1
        && founders.isQuorum(this::isReachable)) {
      replica.campaign();
    }
  }

  private List<Early> take(Predicate<Early> filter) {
    List<Early> taken = early.stream().filter(filter).toList();
    early.removeIf(filter);
    taken.forEach(each -> earlyBytes -= each.bytes);
    return taken;
  }
}
