package io.quorate.runtime.replica;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.node.Node;
import java.util.function.BiConsumer;

/// Notices that the members of a group send each other outside the log. They may be lost, and
/// members of an older release do not get them.
///
/// Owned by the node's thread.
public final class Notices {
  private final Replica<?, ?> replica;
  private BiConsumer<NodeId, Bytes> listener = (_, _) -> {};

  Notices(Replica<?, ?> replica) {
    this.replica = replica;
  }

  /// Sends a notice to all members.
  public void send(Bytes notice) {
    replica.members.members().forEach(member -> send(member, notice));
  }

  public void send(NodeId member, Bytes notice) {
    Node node = replica.node;
    if (node.versions.of(member) >= PeerMessage.Version.NOTICE) {
      node.outbox.send(member, new PeerMessage.Notice(replica.group, notice));
      node.ports.wakeUp().run();
    }
  }

  /// Sets the listener for the notices of other members, in place of an earlier one.
  public void listen(BiConsumer<NodeId, Bytes> next) {
    listener = next;
  }

  public void received(NodeId from, Bytes notice) {
    listener.accept(from, notice);
  }
}
