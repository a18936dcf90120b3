package io.quorate.runtime.peer;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.runtime.version.Format;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// The version of the peer messages that each peer understands. It lets members of different
/// releases work together while a cluster is upgraded.
///
/// Nodes exchange [PeerMessage.Version] when they connect. Until a peer has answered it counts as
/// version 0. The release of version 0 does not know this message and never answers. A message or
/// field that came with a later version is sent to a peer only if [#of] says that the peer
/// understands it, which it does only when the cluster version allows that version, too.
///
/// Owned by the node's thread.
public final class PeerVersions {
  private final Ports.Network network;
  private final Supplier<ClusterVersion> cluster;
  private final Map<NodeId, Integer> versions = new HashMap<>();

  /// Peers to which this node's version could not be sent, for example because their queue was
  /// full.
  private final Set<NodeId> untold = new HashSet<>();

  public PeerVersions(Ports.Network network, Supplier<ClusterVersion> cluster) {
    this.network = network;
    this.cluster = cluster;
  }

  /// The version that this peer understands as far as is known, at most that of the cluster
  /// version.
  public int of(NodeId peer) {
    return Math.min(versions.getOrDefault(peer, 0), Format.PEER_MESSAGES.newestAt(cluster.get()));
  }

  /// Whether this peer takes part in raising the cluster version.
  boolean negotiates(NodeId peer) {
    return versions.getOrDefault(peer, 0) >= PeerMessage.Version.CLUSTER_VERSION;
  }

  /// Whether this peer exchanges inventories, whatever the cluster version is: copies of disks may
  /// be from before it was raised.
  public boolean compares(NodeId peer) {
    return versions.getOrDefault(peer, 0) >= PeerMessage.Version.ANCESTRY;
  }

  /// Whether this peer is known to understand [PeerMessage.CopyCheckRequest] and the messages that
  /// go with it. They leave nothing on a disk, so they cannot keep a member from stepping back, and
  /// are sent at every cluster version.
  public boolean checksCopies(NodeId peer) {
    return versions.getOrDefault(peer, 0) >= PeerMessage.Version.COPY_CHECKS;
  }

  /// The release that this peer runs at least, if it has named its version.
  Optional<ClusterVersion> release(NodeId peer) {
    return Optional.ofNullable(versions.get(peer)).map(Format.PEER_MESSAGES::releaseOf);
  }

  /// The peers that have named their versions, in no order.
  Set<NodeId> peers() {
    return Collections.unmodifiableSet(versions.keySet());
  }

  /// Whether this peer is known to understand only versions before this one. The release of version
  /// 0 never says so.
  public boolean isBefore(int version, NodeId peer) {
    return versions.getOrDefault(peer, version) < version;
  }

  /// The version is asked again, since the peer may have been restarted with another release.
  public void connected(NodeId peer) {
    versions.remove(peer);
    send(peer, true);
  }

  public void received(NodeId from, PeerMessage.Version message) {
    versions.put(from, message.version());
    if (message.wantsAnswer()) {
      send(from, false);
    }
  }

  /// To be called when something is sent to a peer. Sends the version if that was not possible
  /// before.
  public void tellAgain(NodeId peer) {
    if (untold.contains(peer)) {
      send(peer, true);
    }
  }

  /// The message has a frame of its own: a peer that does not know it drops the whole frame.
  private void send(NodeId peer, boolean wantsAnswer) {
    PeerCodec codec = new PeerCodec();
    codec.add(new PeerMessage.Version(PeerMessage.Version.CURRENT, wantsAnswer));
    if (network.send(peer, codec.finish())) {
      untold.remove(peer);
    } else {
      untold.add(peer);
    }
  }
}
