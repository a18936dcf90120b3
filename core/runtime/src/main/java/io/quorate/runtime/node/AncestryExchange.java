package io.quorate.runtime.node;

import io.quorate.net.Lane;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Ancestry;
import io.quorate.runtime.codec.Mark;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.peer.ClusterUpgrade;
import io.quorate.runtime.peer.KnownPeers;
import io.quorate.runtime.peer.Marks;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.version.Format;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Keeps two nodes apart whose histories a rollback of any member has split ([Ancestry]). Otherwise
/// the side with the later term would overwrite the other.
///
/// A handshake has no room for an ancestry. So it is the first message of each connection, and is
/// sent again when a member has begun a run. The node that yields stops as an older copy. The other
/// one ignores it until then.
///
/// Owned by the node's thread.
final class AncestryExchange {
  private final NodeId self;
  private final RecoveredState recovery;
  private final ClusterUpgrade upgrade;
  private final KnownPeers knownPeers;
  private final Marks marks;
  private final Ports.Network network;
  private final Introductions introductions;

  /// The peers whose last ancestry has yielded to this node's.
  private final Set<NodeId> olderPeers = new TreeSet<>();

  /// The peers whose connection had no room for the last ancestry.
  private final Set<NodeId> untold = new TreeSet<>();

  /// How many runs this node knew when it last told all peers.
  private int runsSent;

  AncestryExchange(
      NodeContext context,
      Ports.Network network,
      RecoveredState recovery,
      Peers peers,
      Introductions introductions) {
    this.self = context.self();
    this.recovery = recovery;
    this.upgrade = peers.upgrade();
    this.knownPeers = peers.knownPeers();
    this.marks = peers.marks();
    this.network = network;
    this.introductions = introductions;
  }

  Ancestry own() {
    return Ancestry.of(
        self,
        introductions.lineage(),
        marks.all(),
        node -> node.equals(self) ? introductions.incarnation() : recovery.incarnation(node));
  }

  /// Whether the node is about to stop, because its data do not belong with those of its peers.
  boolean isStopping() {
    return introductions.isStopping();
  }

  /// Whether the messages of a peer must not reach this node's groups.
  boolean ignores(NodeId peer) {
    return isStopping() || (!olderPeers.isEmpty() && olderPeers.contains(peer));
  }

  /// To be called whenever the node runs, before its groups do.
  void run() {
    if (runsSent != marks.runCount() && isAllowed()) {
      runsSent = marks.runCount();
      knownPeers.contacted().forEach(this::sendTo);
    } else if (!untold.isEmpty()) {
      List.copyOf(untold).forEach(this::sendTo);
    }
  }

  /// To be called before anything else is sent to a peer. The message does not wait in the outbox,
  /// which drops frames while the disk stalls.
  void sendTo(NodeId peer) {
    untold.remove(peer);
    if (isAllowed()) {
      PeerCodec codec = new PeerCodec();
      codec.add(new PeerMessage.AncestryReport(own()));
      if (!network.send(peer, codec.finish(), Lane.URGENT) && network.isBacklogged(peer)) {
        untold.add(peer);
      }
    }
  }

  private boolean isAllowed() {
    return marks.current().isPresent()
        && !isStopping()
        && Format.PEER_MESSAGES.newestAt(upgrade.version()) >= PeerMessage.Version.ANCESTRY;
  }

  void received(NodeId from, Ancestry theirs) {
    if (marks.current().isEmpty() || isStopping()) {
      return;
    }
    Ancestry own = own();
    if (own.yieldsTo(self, from, theirs)) {
      introductions.stopAsOlderCopy(from);
    } else if (theirs.yieldsTo(from, self, own)) {
      if (olderPeers.add(from)) {
        sendTo(from);
      }
    } else {
      olderPeers.remove(from);
      if (isAllowed()) {
        theirs.byMember().forEach(this::learn);
      }
    }
  }

  /// Takes over the runs of a member, unless they begin after the last mark that is known here:
  /// that mark may be the only evidence of a rollback.
  private void learn(NodeId member, Ancestry.Runs runs) {
    boolean isSameDisk =
        recovery.incarnation(member).filter(disk -> Long.hashCode(disk) == runs.disk()).isPresent();
    Optional<Mark> known = marks.of(member);
    if (!member.equals(self)
        && isSameDisk
        && known
            .filter(mark -> runs.marks().allMatch(each -> mark.start() < each.start()))
            .isEmpty()) {
      introductions.addRuns(member, runs.ended());
      marks.learn(member, runs);
    }
  }
}
