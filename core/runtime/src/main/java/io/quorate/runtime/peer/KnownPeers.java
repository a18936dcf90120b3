package io.quorate.runtime.peer;

import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.log.DiskState;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.recovery.RecoveredState;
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
import org.jspecify.annotations.Nullable;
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

  private final NodeContext context;
  private final Writes writes;
  private final RecordCodec codec;
  private final DiskState disk;
  private final ClusterUpgrade upgrade;
  private final PeerVersions versions;

  /// Holds what is stored of the peers.
  private final RecoveredState recovery;

  private final Map<Long, List<NodeId>> membersByGroup = new TreeMap<>();

  /// In how many groups each node is a member.
  private final Map<NodeId, Integer> groupCounts = new TreeMap<>();

  private Set<NodeId> members = Set.of();

  /// The last incarnations of nodes that are no members as far as this node knows.
  private final Map<NodeId, Long> nonMembers = new TreeMap<>();

  private final Set<NodeId> contacted = new TreeSet<>();

  /// Peers that have yet to be sent the incarnations that this node knows.
  private final Set<NodeId> outdatedPeers = new TreeSet<>();

  /// Members that other nodes know by another incarnation than this one does.
  private final Set<NodeId> conflictingMembers = new TreeSet<>();

  /// Peers whose incarnation is not durable here yet.
  private final Set<NodeId> undurablePeers = new TreeSet<>();

  /// Peers that run another engine.
  private final Set<NodeId> foreignEnginePeers = new TreeSet<>();

  KnownPeers(
      NodeContext context,
      RecoveredState recovery,
      NodeLog log,
      ClusterUpgrade upgrade,
      PeerVersions versions) {
    this.context = context;
    this.recovery = recovery;
    this.writes = log.writes();
    this.codec = log.codec();
    this.disk = log.disk();
    this.upgrade = upgrade;
    this.versions = versions;
  }

  /// All nodes that are members of a group of this node, or may turn out to be, in order. The same
  /// set until it changes.
  public Set<NodeId> members() {
    return members;
  }

  public void groupHosted(long group, Set<NodeId> groupMembers) {
    recount(membersByGroup.put(group, List.copyOf(groupMembers)), groupMembers);
  }

  /// The members of a group may have changed. A group that is not hosted does not count.
  public void membersChanged(long group, Set<NodeId> groupMembers) {
    if (membersByGroup.containsKey(group)) {
      groupHosted(group, groupMembers);
    }
  }

  public void groupDropped(long group) {
    recount(membersByGroup.remove(group), Set.of());
  }

  private void recount(@Nullable List<NodeId> before, Set<NodeId> after) {
    after.forEach(member -> groupCounts.merge(member, 1, Integer::sum));
    if (before != null) {
      before.forEach(member -> groupCounts.merge(member, -1, Integer::sum));
    }
    groupCounts.values().removeIf(count -> count == 0);
    if (!groupCounts.keySet().equals(members)) {
      members = Collections.unmodifiableSet(new TreeSet<>(groupCounts.keySet()));
      LOG.info("members are {}", members.stream().map(context.names()::of).toList());
      nonMembers.forEach((peer, incarnation) -> {
        if (members.contains(peer) && recovery.incarnation(peer).isEmpty()) {
          remember(peer, incarnation);
        }
      });
      nonMembers.keySet().removeAll(members);
    }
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
      writes.add(codec.encodeAddresses(peer, addresses));
      context.wakeUp();
    }
  }

  /// Whether what came with this [PeerMessage.Version] may be used with these nodes. The cluster
  /// version decides. The initial one admits releases before 0.4, so there each node must have
  /// named its version since this one was started.
  public boolean areAtLeast(int version, Collection<NodeId> nodes) {
    ClusterVersion cluster = upgrade.version();
    return version <= Format.PEER_MESSAGES.newestAt(cluster)
        && (ClusterVersion.INITIAL.isBefore(cluster)
            || nodes.stream()
                .allMatch(each -> each.equals(context.self()) || versions.of(each) >= version));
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
  ///
  /// @param mayLead whether some group follows this peer, or knows no leader
  public void meet(
      NodeId peer, long incarnation, boolean mayLead, Consumer<Optional<String>> verdict) {
    Optional<String> refusal = admit(peer, incarnation, mayLead);
    if (refusal.isPresent() || (disk.stalls() && hasDurableIncarnation(peer))) {
      verdict.accept(refusal);
    } else {
      writes.whenDurable(() -> verdict.accept(Optional.empty()));
      context.wakeUp();
    }
  }

  /// Notes a peer's incarnation, or returns why the peer must be refused.
  ///
  /// The first incarnation of a member is stored for good. That of other nodes is not: a process
  /// that only claims to be a node must not lock out the node that is added later.
  private Optional<String> admit(NodeId peer, long incarnation, boolean mayLead) {
    if (members.contains(context.self()) && !members.contains(peer) && !mayLead) {
      return Optional.of("node %s is not a member of this cluster".formatted(peer));
    }
    Optional<Long> known = recovery.incarnation(peer);
    if (known.isPresent() && known.get() != incarnation) {
      return Optional.of(diskWasReplaced(peer));
    }
    if (known.isEmpty()) {
      if (members.contains(context.self()) && !members.contains(peer)) {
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
  public void connected(NodeId peer) {
    contacted.add(peer);
    outdatedPeers.add(peer);
  }

  /// The peers to which this node has had a connection since its start. A node that has only empty
  /// replicas knows no members, but their leaders are among these peers.
  public Set<NodeId> contacted() {
    return Collections.unmodifiableSet(contacted);
  }

  /// Takes the incarnations that a peer has yet to be sent.
  Optional<PeerMessage> takeNews(NodeId peer) {
    return outdatedPeers.remove(peer)
        ? Optional.of(new PeerMessage.Incarnations(recovery.incarnations()))
        : Optional.empty();
  }

  /// A peer has sent the incarnations that it knows. What this node knows already stays, since the
  /// order of two incarnations is not known.
  public void incarnationsReceived(NodeId from, Map<NodeId, Long> incarnations) {
    incarnations.forEach((member, incarnation) -> {
      if (!members.contains(member) || member.equals(context.self())) {
        return;
      }
      Optional<Long> known = recovery.incarnation(member);
      if (known.isEmpty()) {
        remember(member, incarnation);
      } else if (!known.get().equals(incarnation) && conflictingMembers.add(member)) {
        LOG.error(
            "node {} knows node {} by another incarnation than this node does: the disk of node {}"
                + " was replaced or wiped, and it may have forgotten votes; replace it with a new"
                + " member",
            context.names().of(from),
            context.names().of(member),
            context.names().of(member));
      }
    });
  }

  private void remember(NodeId peer, long incarnation) {
    outdatedPeers.addAll(members);
    recovery.incarnation(peer, incarnation);
    writes.add(codec.encodeIncarnation(peer, incarnation));
    undurablePeers.add(peer);
    writes.whenDurable(() -> undurablePeers.remove(peer));
  }

  /// Whether the incarnation of this peer is durable here.
  private boolean hasDurableIncarnation(NodeId peer) {
    return recovery.incarnation(peer).isPresent() && !undurablePeers.contains(peer);
  }

  /// A peer sends messages of another engine than the group's. This is logged once for each peer.
  public void warnOfForeignEngine(NodeId peer, long group, EngineKind kind) {
    if (foreignEnginePeers.add(peer)) {
      LOG.error(
          "ignoring node {}, which does not use engine {} for {}; all nodes of a group must use the"
              + " same engine",
          context.names().of(peer),
          kind,
          context.names().of(group));
    }
  }
}
