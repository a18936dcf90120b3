package io.quorate.runtime.replica;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.group.KnownMembers;
import io.quorate.runtime.peer.Outbox;
import io.quorate.runtime.peer.PeerVersions;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Notices that the members of a group send each other outside the log. They may be lost, and
/// members of an older release do not get them.
///
/// Owned by the node's thread.
final class Notices {
  private final NodeContext context;
  private final PeerVersions versions;
  private final Outbox outbox;
  private final long group;
  private final KnownMembers members;
  private BiConsumer<NodeId, Bytes> listener = (_, _) -> {};
  private Consumer<NodeId> disconnectListener = _ -> {};

  Notices(NodeContext context, Peers peers, GroupState state) {
    this.context = context;
    this.versions = peers.versions();
    this.outbox = peers.outbox();
    this.group = state.group();
    this.members = state.members();
  }

  /// Sends a notice to all members.
  void send(Bytes notice) {
    members.members().forEach(member -> send(member, notice));
  }

  void send(NodeId member, Bytes notice) {
    if (versions.of(member) >= PeerMessage.Version.NOTICE) {
      outbox.send(member, new PeerMessage.Notice(group, notice));
      context.wakeUp();
    }
  }

  /// Sets the listener for the notices of other members, in place of an earlier one.
  void listen(BiConsumer<NodeId, Bytes> next) {
    listener = next;
  }

  void received(NodeId from, Bytes notice) {
    listener.accept(from, notice);
  }

  void listenForDisconnects(Consumer<NodeId> next) {
    disconnectListener = next;
  }

  void disconnected(NodeId peer) {
    disconnectListener.accept(peer);
  }
}
