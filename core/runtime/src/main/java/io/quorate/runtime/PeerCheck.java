package io.quorate.runtime;

import static org.apiguardian.api.API.Status.INTERNAL;

import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apiguardian.api.API;

/// Decides about a peer that a node meets for the first time; see [LiveNode#checkNewPeers].
@API(status = INTERNAL)
@FunctionalInterface
public interface PeerCheck {
  /// Called on the node's thread, so it must not block.
  ///
  /// @param addresses where this node tries to reach the peer at present
  /// @param verdict gets the reason to refuse the peer, or nothing. May be called later, on any
  ///   thread. A refused peer tries again
  void check(NodeId peer, List<HostPort> addresses, Consumer<Optional<String>> verdict);
}
