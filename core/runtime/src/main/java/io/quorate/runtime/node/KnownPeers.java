package io.quorate.runtime.node;

import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.replica.Replica;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.runtime.version.Format;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The other nodes as far as this one knows: the members of its groups, their addresses, and the
/// incarnation of each node's disk.
///
/// A node draws its incarnation at random when it creates its log. A peer that comes back with
/// another incarnation has lost its disk, and with it the votes that others may still count.
///
/// Owned by the node's thread.
public final class KnownPeers {
  private static final Logger LOG = LoggerFactory.getLogger(KnownPeers.class);

  private final Node node;

  /// Holds what is stored of the peers.
  private final RecoveredState recovery;

  private Set<NodeId> members = Set.of();

  /// The last incarnations of nodes that are no members as far as this node knows.
  private final Map<NodeId, Long> nonMembers = new TreeMap<>();

  /// Peers that have yet to be sent the incarnations that this node knows.
  private final Set<NodeId> outdated = new TreeSet<>();

  /// Members that other nodes know by another incarnation than this one does.
  private final Set<NodeId> conflicting = new TreeSet<>();

  /// Peers whose incarnation is not durable here yet.
  private final Set<NodeId> undurable = new TreeSet<>();

  /// Peers that run another engine.
  private final Set<NodeId> foreign = new TreeSet<>();

  KnownPeers(Node node) {
    this.node = node;
    this.recovery = node.recovery;
  }

  /// All nodes that are members of a group of this node, or may turn out to be, in order. The same
  /// set until it changes.
  public Set<NodeId> members() {
    return members;
  }

  /// The members of some group may have changed.
  public void membersChanged() {
    Set<NodeId> all = new TreeSet<>();
    node.replicas.all().forEach(replica -> all.addAll(replica.members.members()));
    if (!all.equals(members)) {
      members = Collections.unmodifiableSet(all);
      LOG.info("members are {}", members.stream().map(node.names::of).toList());
      nonMembers.forEach((peer, incarnation) -> {
        if (members.contains(peer) && recovery.incarnation(peer).isEmpty()) {
          remember(peer, incarnation);
        }
      });
      nonMembers.keySet().removeAll(members);
    }
  }

  /// Whether every group has removed this node, as far as it has applied their logs. While it
  /// [expects more][Node#expectsEntries], it may have been added again later.
  public boolean haveRemovedThisNode() {
    for (Replica<?, ?> replica : node.replicas.all()) {
      if (!replica.members.isRemoved()) {
        return false;
      }
    }
    return !node.replicas.all().isEmpty();
  }

  /// Where members can be reached, as far as [#locate] has said so, before or after this node was
  /// started.
  public Map<NodeId, List<HostPort>> addresses() {
    return recovery.addresses();
  }

  /// Remembers where a peer can be reached, in place of what was known of that.
  public void locate(NodeId peer, List<HostPort> addresses) {
    if (!addresses.equals(recovery.addresses().get(peer))) {
      recovery.addresses(peer, addresses);
      node.writes.add(node.codec.encodeAddresses(peer, addresses));
      node.ports.wakeUp().run();
    }
  }

  /// Whether what came with this [PeerMessage.Version] may be used with these nodes. The cluster
  /// version decides. The initial one admits releases before 0.4, so there each node must have
  /// named its version since this one was started.
  public boolean areAtLeast(int version, Collection<NodeId> nodes) {
    ClusterVersion cluster = node.upgrade.version();
    return version <= Format.PEER_MESSAGES.newestAt(cluster)
        && (ClusterVersion.INITIAL.isBefore(cluster)
            || nodes.stream()
                .allMatch(each -> each.equals(node.self) || node.versions.of(each) >= version));
  }

  /// Whether this node has met a peer before, in this life or an earlier one.
  public boolean hasMet(NodeId peer) {
    return recovery.incarnation(peer).isPresent();
  }

  /// A peer has introduced itself with this incarnation of its disk. The verdict says why the peer
  /// must be refused. It is empty if the peer is accepted, and then comes when the incarnation is
  /// durable here. A peer that comes back with another incarnation has lost its disk, and with it
  /// its votes and promises.
  ///
  /// A peer that is no member as far as this node knows may be one all the same, by log entries
  /// that this node has not received yet. If a group here knows no leader, the peer may be the
  /// leader that would send them, so it is accepted. A node that is about to join accepts every
  /// peer.
  ///
  /// While the disk stalls, a peer whose incarnation is durable already does not wait: a leader may
  /// need just this peer to decide something, and then steps down.
  public void meet(NodeId peer, long incarnation, Consumer<Optional<String>> verdict) {
    Optional<String> refusal = objectionTo(peer, incarnation);
    if (refusal.isPresent() || (node.disk.stalls() && hasDurableIncarnation(peer))) {
      verdict.accept(refusal);
    } else {
      node.writes.whenDurable(() -> verdict.accept(Optional.empty()));
      node.ports.wakeUp().run();
    }
  }

  /// Why a peer must be refused. The first incarnation of a member is stored for good. That of
  /// other nodes is not: a process that only claims to be a node must not lock out the node that is
  /// added later.
  private Optional<String> objectionTo(NodeId peer, long incarnation) {
    if (isUnknown(peer)) {
      return Optional.of("node %s is not a member of this cluster".formatted(peer));
    }
    Optional<Long> known = recovery.incarnation(peer);
    if (known.isPresent() && known.get() != incarnation) {
      return Optional.of(diskWasReplaced(peer));
    }
    if (known.isEmpty()) {
      if (members.contains(node.self) && !members.contains(peer)) {
        nonMembers.put(peer, incarnation);
      } else {
        remember(peer, incarnation);
      }
    }
    return Optional.empty();
  }

  /// Why a peer with another incarnation is refused. The peer gets this text, so it does not
  /// contain the accepted incarnation.
  public static String diskWasReplaced(NodeId peer) {
    return "node %s was known by another incarnation: its disk was replaced or wiped, so it may have"
            .formatted(peer)
        + " forgotten votes; it must not rejoin under its old id";
  }

  /// Frames can be sent to a peer, which was not so before.
  void connected(NodeId peer) {
    outdated.add(peer);
  }

  /// What to send a peer along with other messages.
  Optional<PeerMessage> news(NodeId peer) {
    return outdated.remove(peer)
        ? Optional.of(new PeerMessage.Incarnations(recovery.incarnations()))
        : Optional.empty();
  }

  /// A peer has sent the incarnations that it knows. What this node knows already stays, since the
  /// order of two incarnations is not known.
  void incarnationsReceived(NodeId from, Map<NodeId, Long> incarnations) {
    incarnations.forEach((member, incarnation) -> {
      if (!members.contains(member) || member.equals(node.self)) {
        return;
      }
      Optional<Long> known = recovery.incarnation(member);
      if (known.isEmpty()) {
        remember(member, incarnation);
      } else if (!known.get().equals(incarnation) && conflicting.add(member)) {
        LOG.error(
            "node {} knows node {} by another incarnation than this node does: the disk of node {}"
                + " was replaced or wiped, and it may have forgotten votes; replace it with a new"
                + " member",
            node.names.of(from),
            node.names.of(member),
            node.names.of(member));
      }
    });
  }

  private void remember(NodeId peer, long incarnation) {
    outdated.addAll(members);
    recovery.incarnation(peer, incarnation);
    node.writes.add(node.codec.encodeIncarnation(peer, incarnation));
    undurable.add(peer);
    node.writes.whenDurable(() -> undurable.remove(peer));
  }

  /// Whether the incarnation of this peer is durable here.
  private boolean hasDurableIncarnation(NodeId peer) {
    return recovery.incarnation(peer).isPresent() && !undurable.contains(peer);
  }

  private boolean isUnknown(NodeId peer) {
    return members.contains(node.self)
        && !members.contains(peer)
        && node.replicas.all().stream()
            .map(replica -> replica.leader)
            .allMatch(leader -> leader.isKnown() && !leader.is(peer));
  }

  /// A peer sends messages of another engine than the group's. This is logged once for each peer.
  public void warnOfForeignEngine(NodeId peer, long group, EngineKind kind) {
    if (foreign.add(peer)) {
      LOG.error(
          "ignoring node {}, which does not use engine {} for {}; all nodes of a group must use the"
              + " same engine",
          node.names.of(peer),
          kind,
          node.names.of(group));
    }
  }
}
