package io.quorate.runtime.node;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.net.Admission;
import io.quorate.net.HostPort;
import io.quorate.net.NodeIdentity;
import io.quorate.net.NodeLoop;
import io.quorate.net.PeerListener;
import io.quorate.net.PeerNetwork;
import io.quorate.net.PeerOptions;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.PeerCheck;
import io.quorate.runtime.codec.Introduction;
import io.quorate.runtime.codec.MalformedException;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.version.ClusterVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// A node's connections to its peers: where it listens, which peers it dials and at which
/// addresses, and what arrives from them.
///
/// Owned by the node's thread.
public final class PeerConnections implements PeerListener, Admission {
  private final LiveNode.Settings settings;
  private final Node node;
  private final NodeLoop loop;
  private final Runnable wakeUp;
  private final Consumer<NodeEvent> events;
  private final PeerNetwork network;

  /// The addresses that the network tries, by peer.
  private Map<NodeId, List<HostPort>> dialed = Map.of();

  /// The addresses that other members have suggested.
  private Map<NodeId, List<HostPort>> suggested = Map.of();

  private Set<NodeId> membersSeen = Set.of();
  private PeerCheck newPeers = (_, _, verdict) -> verdict.accept(Optional.empty());

  /// The cluster version in the introduction that was checked last. The network asks for the
  /// admission of that peer in the same turn of the loop.
  private ClusterVersion introduced = ClusterVersion.INITIAL;

  private boolean isOpen;
  private boolean closed;

  /// @param incarnation of the node's disk
  /// @param wakeUp makes the node run soon
  /// @param events gets the connections that are made and lost
  public PeerConnections(
      LiveNode.Settings settings,
      long incarnation,
      Node node,
      NodeLoop loop,
      RandomGenerator random,
      Runnable wakeUp,
      Consumer<NodeEvent> events) {
    this.settings = settings;
    this.node = node;
    this.loop = loop;
    this.wakeUp = wakeUp;
    this.events = events;
    this.network = network(settings, incarnation, loop, random, this, this);
    network.useNames(peer -> node.nameOf(new NodeId(peer)));
  }

  /// See [LiveNode#checkNewPeers].
  public void checkNewPeers(PeerCheck check) {
    newPeers = check;
  }

  @Override
  public Bytes introduction(long peer) {
    return node.introductionTo(new NodeId(peer)).encode();
  }

  @Override
  public Optional<String> objection(NodeIdentity identity, Bytes introduction, boolean isDialed) {
    NodeId peer = new NodeId(identity.node());
    try {
      Introduction said = Introduction.decode(introduction);
      introduced = said.clusterVersion();
      return identity.cluster() == settings.cluster()
          ? node.checkIntroduction(peer, identity.incarnation(), said, isDialed)
          : node.checkFounders(peer, said);
    } catch (MalformedException e) {
      return Optional.of("its introduction is malformed: " + e.getMessage());
    }
  }

  @Override
  public void admit(NodeIdentity identity, Consumer<Optional<String>> verdict) {
    ClusterVersion version = introduced;
    // A node that is refused must not raise the version: it may be of another cluster.
    meet(identity, refusal -> verdict.accept(refusal.or(() -> node.followClusterVersion(version))));
  }

  private void meet(NodeIdentity identity, Consumer<Optional<String>> verdict) {
    NodeId peer = new NodeId(identity.node());
    if (node.hasMet(peer)) {
      node.meet(peer, identity.incarnation(), verdict);
      return;
    }
    newPeers.check(
        peer,
        dialed.getOrDefault(peer, List.of()),
        refusal -> {
          try {
            loop.execute(() -> checked(identity, refusal, verdict));
          } catch (RejectedExecutionException _) {
            // The node was closed meanwhile.
          }
        });
  }

  private void checked(
      NodeIdentity peer, Optional<String> refusal, Consumer<Optional<String>> verdict) {
    if (refusal.isPresent()) {
      verdict.accept(refusal);
    } else if (!closed) {
      node.meet(new NodeId(peer.node()), peer.incarnation(), verdict);
    }
  }

  /// The network of a node with these settings, which connects to nobody yet.
  public static PeerNetwork network(
      LiveNode.Settings settings,
      long incarnation,
      NodeLoop loop,
      RandomGenerator random,
      Admission admission,
      PeerListener listener) {
    NodeIdentity self =
        new NodeIdentity(
            settings.cluster(),
            settings.self().value(),
            incarnation,
            settings.options().engine().toString());
    return new PeerNetwork(
        loop, self, PeerOptions.DEFAULTS, settings.tls(), random, admission, listener);
  }

  public PeerNetwork network() {
    return network;
  }

  /// Listens for the other nodes, and connects to them.
  ///
  /// @throws java.io.UncheckedIOException if an address cannot be listened on
  public void open() {
    settings.listen().forEach(network::bind);
    isOpen = true;
    dial();
  }

  public void close() {
    closed = true;
    network.close();
  }

  // ---- which peers, and where

  /// Follows changes of the members. To be called after each run of the node.
  public void follow() {
    if (!node.members().equals(membersSeen)) {
      membersSeen = node.members();
      suggested = new TreeMap<>(suggested);
      suggested.keySet().retainAll(membersSeen);
      dial();
    }
  }

  /// See [LiveNode#suggest].
  public void suggest(Map<NodeId, List<HostPort>> addresses) {
    suggested = Map.copyOf(addresses);
    dial();
  }

  /// Connects to the members. A former member stays connected for a while: this node may have to
  /// tell it that it was removed. A node that is not a member yet connects to all nodes that it
  /// knows, since any of them may be the leader. It also connects to nodes that only other members
  /// know as members.
  ///
  /// Nobody is dialed before [#open]: until then the program may still set up its checks of peers.
  public void dial() {
    if (!isOpen) {
      return;
    }
    Map<NodeId, List<HostPort>> addresses = new TreeMap<>(settings.members());
    addresses.putAll(node.addresses());
    if (node.members().contains(settings.self())) {
      addresses.keySet().retainAll(node.members());
    }
    suggested.forEach((peer, where) -> addresses.merge(peer, where, PeerConnections::either));
    addresses.values().removeIf(List::isEmpty);
    addresses.remove(settings.self());
    for (NodeId former : dialed.keySet()) {
      if (!addresses.containsKey(former)) {
        loop.schedule(removalNotice(), () -> hangUp(former));
      }
    }
    addresses.forEach((peer, where) -> {
      if (!where.equals(dialed.get(peer))) {
        network.addPeer(peer.value(), where);
      }
    });
    dialed = addresses;
  }

  public static List<HostPort> either(List<HostPort> some, List<HostPort> others) {
    return Stream.concat(some.stream(), others.stream()).distinct().toList();
  }

  private void hangUp(NodeId former) {
    if (!closed && !dialed.containsKey(former)) {
      network.removePeer(former.value());
    }
  }

  /// How long a leader needs to tell a member that it was removed.
  private Duration removalNotice() {
    return settings.options().engineOptions().electionTimeout().multipliedBy(3);
  }

  // ---- what arrives

  @Override
  public void received(long from, Parcel frame) {
    node.received(new NodeId(from), frame);
    wakeUp.run();
  }

  @Override
  public void connected(long peer) {
    events.accept(new NodeEvent.PeerConnected(new NodeId(peer)));
    node.connected(new NodeId(peer));
    wakeUp.run();
  }

  @Override
  public void disconnected(long peer) {
    events.accept(new NodeEvent.PeerDisconnected(new NodeId(peer)));
    node.disconnected(new NodeId(peer));
    wakeUp.run();
  }

  /// Messages that a peer had sent before it failed may arrive after the connection was reported as
  /// lost, and look like a sign of life. None can arrive after this.
  @Override
  public void ended(long peer) {
    node.disconnected(new NodeId(peer));
    wakeUp.run();
  }
}
