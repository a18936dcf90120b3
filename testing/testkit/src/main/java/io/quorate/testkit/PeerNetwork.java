package io.quorate.testkit;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.testkit.wire.LinkConditions;
import io.quorate.testkit.wire.PeerLink;
import io.quorate.testkit.wire.PeerProxy;
import java.util.List;
import java.util.function.Consumer;
import org.apiguardian.api.API;

/// The network between the nodes of a cluster, with one link for each direction.
@API(status = STABLE)
public final class PeerNetwork {
  private final PeerProxy proxy;
  private final List<ServerProcess> nodes;

  PeerNetwork(PeerProxy proxy, List<ServerProcess> nodes) {
    this.proxy = proxy;
    this.nodes = nodes;
  }

  /// The link from one node to another.
  public PeerLink link(ServerProcess from, ServerProcess to) {
    return proxy.link(from.address().peerPort(), to.address().peerPort());
  }

  /// Cuts both directions between two nodes.
  public void cut(ServerProcess one, ServerProcess other) {
    link(one, other).cut();
    link(other, one).cut();
  }

  public void restore(ServerProcess one, ServerProcess other) {
    link(one, other).restore();
    link(other, one).restore();
  }

  /// Cuts all links of a node.
  public void isolate(ServerProcess node) {
    others(node, other -> cut(node, other));
  }

  /// Cuts all links to a node.
  public void cutIncoming(ServerProcess node) {
    others(node, other -> link(other, node).cut());
  }

  /// Cuts all links from a node.
  public void cutOutgoing(ServerProcess node) {
    others(node, other -> link(node, other).cut());
  }

  /// Closes the connections between two nodes. They may reconnect at once.
  public void breakConnections(ServerProcess one, ServerProcess other) {
    proxy.breakConnections(one.address().peerPort(), other.address().peerPort());
    proxy.breakConnections(other.address().peerPort(), one.address().peerPort());
  }

  /// Sets the conditions of all links.
  public void setConditions(LinkConditions weather) {
    for (ServerProcess node : nodes) {
      others(node, other -> link(node, other).weather(weather));
    }
  }

  /// Restores all links and makes them reliable.
  public void heal() {
    proxy.heal();
  }

  private void others(ServerProcess node, Consumer<ServerProcess> action) {
    nodes.stream().filter(other -> other != node).forEach(action);
  }
}
