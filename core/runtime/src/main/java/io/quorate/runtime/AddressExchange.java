package io.quorate.runtime;

import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.MemberNotice;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.node.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Spreads the addresses of members, and the numbers of removed nodes, among embedded nodes.
///
/// A node sends what it knows to each peer when they connect, and whenever that changes. The
/// receiver stores in its log what it lacks about the members of its groups. An entry only moves
/// forward, from unknown to an address to removed, so the order of the notices does not matter.
///
/// Entries of a replicated log could not replace this. A member that was down while the leader was
/// added needs the address of that leader before it can acknowledge any entry.
///
/// Servers have their own list of members and never [enable][#enable] the exchange. Owned by the
/// node's thread.
final class AddressExchange {
  private static final List<HostPort> REMOVED = List.of();

  /// After a connection is made, the peer has this long to name its version.
  private static final Duration DELAY = Duration.ofMillis(100);

  private final LiveNode.Settings settings;
  private final NodeDriver driver;
  private final Node node;
  private final Set<NodeId> connected = new TreeSet<>();

  /// The last notice of each peer. It can name nodes that this one knows as members only later.
  private final Map<NodeId, Map<NodeId, List<HostPort>>> heard = new TreeMap<>();

  /// Nodes that are being added by a call on this node.
  private final Map<NodeId, List<HostPort>> expected = new TreeMap<>();

  private Map<NodeId, List<HostPort>> announced = Map.of();
  private Set<NodeId> members = Set.of();
  private boolean isEnabled;
  private boolean suggests;

  AddressExchange(LiveNode.Settings settings, NodeDriver driver) {
    this.settings = settings;
    this.driver = driver;
    this.node = driver.node;
    node.onMemberNotice(this::received);
  }

  /// From now on this node sends its addresses, and uses those of others.
  void enable() {
    isEnabled = true;
  }

  /// The addresses from the settings and the log, by node. Those of a removed node are empty.
  Map<NodeId, List<HostPort>> known() {
    Map<NodeId, List<HostPort>> known = new TreeMap<>(settings.members());
    known.putAll(node.addresses());
    return known;
  }

  /// The address is stored only when the node is a member. So a call that fails leaves nothing.
  void expect(NodeId added, HostPort address) {
    expected.put(added, List.of(address));
    update();
  }

  void stopExpecting(NodeId added) {
    expected.remove(added);
    update();
  }

  /// Stores that a number must not be used again.
  void retire(NodeId removed) {
    node.locate(removed, REMOVED);
    update();
  }

  /// To be called after each run of the node.
  void follow() {
    if (isEnabled && !node.members().equals(members)) {
      members = node.members();
      update();
    }
  }

  void observe(NodeEvent event) {
    if (event instanceof NodeEvent.PeerConnected(var peer)) {
      connected.add(peer);
      if (isEnabled) {
        driver.loop.schedule(DELAY, () -> greet(peer));
      }
    } else if (event instanceof NodeEvent.PeerDisconnected(var peer)) {
      connected.remove(peer);
    }
  }

  private void received(NodeId from, MemberNotice notice) {
    switch (notice) {
      case MemberNotice.Addresses(var byNode) -> {
        enable();
        heard.put(from, byNode);
        update();
      }
      case MemberNotice.Change(var group, var target, var basis) ->
          driver
              .groups
              .find(group)
              .filter(hosted -> hosted.status().engine().configuration().isMember(from))
              .ifPresent(hosted -> {
                var _ = hosted.changeMembers(target, basis, true);
              });
    }
  }

  private void update() {
    if (driver.isStopped()) {
      return;
    }
    store(expected);
    heard.forEach((peer, byNode) -> {
      if (node.members().contains(peer)) {
        store(byNode);
      }
    });
    dialUnknownSenders();
    Map<NodeId, List<HostPort>> current = known();
    current.entrySet().removeIf(each -> !isWorthSending(each.getKey(), each.getValue()));
    expected.forEach(current::putIfAbsent);
    if (!current.equals(announced)) {
      announced = current;
      List.copyOf(connected).forEach(this::announceTo);
    }
  }

  private boolean isWorthSending(NodeId other, List<HostPort> where) {
    return where.isEmpty() || other.equals(node.self) || node.members().contains(other);
  }

  private void store(Map<NodeId, List<HostPort>> byNode) {
    Map<NodeId, List<HostPort>> known = known();
    byNode.forEach((other, where) -> {
      boolean isMember = node.members().contains(other);
      boolean isNews = where.isEmpty() ? !isMember : isMember && !known.containsKey(other);
      if (isNews && !other.equals(node.self)) {
        node.locate(other, where);
      }
    });
  }

  /// A sender that is no member as far as this node knows may be the leader that would say so.
  private void dialUnknownSenders() {
    Map<NodeId, List<HostPort>> senders = new TreeMap<>();
    heard.forEach((peer, byNode) -> senders.put(peer, byNode.getOrDefault(peer, List.of())));
    senders.keySet().removeAll(known().keySet());
    if (suggests || !senders.isEmpty()) {
      driver.peers.suggest(senders);
    } else {
      driver.peers.dial();
    }
    suggests = !senders.isEmpty();
  }

  private void greet(NodeId peer) {
    update(); // a node that waits to be added has seen no members yet
    announceTo(peer);
  }

  private void announceTo(NodeId peer) {
    if (!driver.isStopped()
        && connected.contains(peer)
        && !send(peer, new MemberNotice.Addresses(announced))) {
      driver.loop.schedule(DELAY, () -> announceTo(peer));
    }
  }

  /// A peer that cannot reach this node cannot name its version either, and needs the notice most.
  /// So the notice has a frame of its own, as [PeerMessage.Version] has.
  ///
  /// @return false if it could not be sent now
  boolean send(NodeId peer, MemberNotice notice) {
    if (node.isBefore(PeerMessage.Version.NOTICE, peer)) {
      return true;
    }
    PeerCodec frame = new PeerCodec();
    frame.add(notice.encode());
    return driver.peers.network().send(peer.value(), frame.finish());
  }
}
