package io.quorate.net;

import io.quorate.bytes.Bytes;
import java.util.Optional;
import java.util.function.Consumer;

/// Decides with which nodes frames are exchanged. The runtime implements it.
@FunctionalInterface
public interface Admission {
  /// Decides about a node that has dialed this one, or has answered it. Called on the loop, before
  /// any frame is exchanged.
  ///
  /// The network has checked that the node belongs to the same cluster and is not this node itself.
  /// The implementation checks whether it is a member, and whether its incarnation is the known
  /// one. A node that dials need not have been added to the [PeerNetwork]. For example, this node
  /// may not have received the entry yet by which the other one joined, and may have to receive it
  /// from there.
  ///
  /// `verdict` is called with nothing to admit the node, or with the reason for refusing it: a
  /// short text that is sent to the other side, cut after 256 bytes. It may be called later, from
  /// any thread, for example after a new incarnation was made durable. It has no effect after the
  /// handshake timeout.
  void admit(NodeIdentity peer, Consumer<Optional<String>> verdict);

  /// What this node tells a peer about itself before any frame, in 128 bytes at most. Called on the
  /// loop.
  default Bytes introduction(long peer) {
    return Bytes.EMPTY;
  }

  /// The reason to refuse a node because of its introduction, if there is one. Called on the loop
  /// before [#admit].
  ///
  /// It is also called if the other node has refused this one, which may have to stop because of
  /// that. Then the other node may belong to another cluster.
  ///
  /// @param introduction empty if the node runs a release without introductions
  /// @param isDialed whether this node has dialed it, at the address that it has for it
  default Optional<String> objection(NodeIdentity peer, Bytes introduction, boolean isDialed) {
    return Optional.empty();
  }
}
