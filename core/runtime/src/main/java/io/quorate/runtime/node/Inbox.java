package io.quorate.runtime.node;

import io.quorate.bytes.Parcel;
import io.quorate.net.HostPort;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.codec.LogEnd;
import io.quorate.runtime.codec.MalformedException;
import io.quorate.runtime.codec.MemberNotice;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands the messages of peers to the parts of the node that they are for.
///
/// Owned by the node's thread.
public final class Inbox {
  private static final Logger LOG = LoggerFactory.getLogger(Inbox.class);

  private final Node node;
  private BiConsumer<NodeId, MemberNotice> memberNotices = (_, _) -> {};

  Inbox(Node node) {
    this.node = node;
  }

  /// Sets the listener for what embedded nodes send about their members.
  public void onMemberNotice(BiConsumer<NodeId, MemberNotice> listener) {
    memberNotices = listener;
  }

  /// A frame has arrived from a peer. A frame that cannot be read is dropped.
  public void received(NodeId from, Parcel frame) {
    boolean isHeartbeat = false;
    try {
      for (PeerMessage message : PeerCodec.decode(frame)) {
        isHeartbeat |= message.isSentByMember();
        received(from, message);
      }
    } catch (MalformedException e) {
      isHeartbeat = true; // from a member with a later release
      LOG.warn("dropped a frame from {}: {}", node.names.of(from), e.getMessage());
    }
    if (isHeartbeat) {
      node.heartbeats.heard(from);
    }
  }

  private void received(NodeId from, PeerMessage message) {
    switch (message) {
      case PeerMessage.Notice(var group, var content) when group == MemberNotice.GROUP ->
          memberNotices.accept(from, MemberNotice.decode(content));
      case PeerMessage.OfGroup _, PeerMessage.Register _ when node.writes.isOverloaded() -> {
        // lost
      }
      case PeerMessage.OfGroup ofGroup ->
          node.replicas
              .get(ofGroup.group())
              .ifPresentOrElse(
                  replica -> received(from, ofGroup, replica), () -> notHosted(from, ofGroup));
      case PeerMessage.Register register -> node.registers.receive(from, register);
      case PeerMessage.NodeHealth health -> node.placement.heard(from, health, node.now());
      case PeerMessage.DiskRebuildRequest(var number) -> {
        node.outbox.send(from, summaries(number));
        Map<NodeId, List<HostPort>> addresses = node.peers.addresses();
        if (node.versions.of(from) >= PeerMessage.Version.REJOIN && !addresses.isEmpty()) {
          node.outbox.send(from, new PeerMessage.Addresses(addresses));
        }
      }
      case PeerMessage.InventoryRequest(var number) -> sendInventory(from, number);
      case PeerMessage.Version version -> {
        node.versions.received(from, version);
        node.upgrade.askAgain(from);
        node.marks.announce(from);
      }
      case PeerMessage.VersionReport report -> node.upgrade.received(from, report);
      case PeerMessage.Marks(var byMember) -> node.marks.received(from, byMember);
      case PeerMessage.Incarnations(var byMember) ->
          node.peers.incarnationsReceived(from, byMember);
      case PeerMessage.NodeHeartbeat _ -> {} // every frame is a heartbeat
      case PeerMessage.DiskRebuildResponse _,
          PeerMessage.InventoryResponse _,
          PeerMessage.Addresses _ -> {} // of a finished rebuild
    }
  }

  /// This node does not host the group. If that is because it is no member, or has dropped the
  /// group, a peer should not wait for a snapshot from here.
  private void notHosted(NodeId from, PeerMessage.OfGroup message) {
    if (message instanceof PeerMessage.SnapshotRequest request
        && !node.recovery.groups().contains(request.group())) {
      node.outbox.send(from, request.refusal());
    }
  }

  private void received(NodeId from, PeerMessage.OfGroup message, Replica<?, ?> replica) {
    switch (message) {
      case PeerMessage.Protocol(_, var inner) -> replica.deliver(from, inner);
      case PeerMessage.Forward forward -> replica.requests.commands.forwarded(from, forward);
      case PeerMessage.ForwardRefused refusal -> replica.requests.commands.refusedByLeader(refusal);
      case PeerMessage.SnapshotRequest request -> replica.snapshots.requested(from, request);
      case PeerMessage.SnapshotBlock block -> replica.snapshots.arrived(from, block);
      case PeerMessage.SnapshotUnavailable answer -> replica.snapshots.unavailable(from, answer);
      case PeerMessage.StateChecksum checksum -> replica.consistency.receive(from, checksum);
      case PeerMessage.WakeRequest _ -> replica.input(new Input.Connected(from));
      case PeerMessage.ChangeCheckRequest request ->
          replica.requests.leaderRequests.checkRequested(from, request);
      case PeerMessage.ChangeCheckResponse(_, var number, var objection) ->
          replica.requests.leaderRequests.answered(number, objection);
      case PeerMessage.StatePartRequest request ->
          replica.snapshots.parts().requested(from, request);
      case PeerMessage.StatePart part -> replica.snapshots.parts().arrived(from, part);
      case PeerMessage.RejoinRequest(_, var number) -> replica.rejoinRequested(from, number);
      case PeerMessage.Notice(_, var content) -> replica.notices.received(from, content);
      case PeerMessage.RejoinResponse _ -> {} // of a finished rebuild
    }
  }

  /// What this node knows of its groups, for a peer that rebuilds its disk.
  private PeerMessage.DiskRebuildResponse summaries(long number) {
    List<PeerMessage.ReplicaSummary> summaries = new ArrayList<>(node.recovery.summaries());
    node.replicas.all().forEach(replica -> summaries.add(replica.summary()));
    return new PeerMessage.DiskRebuildResponse(
        number,
        false,
        !node.registers.isEmpty(),
        summaries,
        node.recovery.incarnations(),
        node.recovery.dropped());
  }

  /// A leader counts on what the older copy has acknowledged, so the copy must not resume before
  /// the leader has stepped down.
  private void sendInventory(NodeId to, long number) {
    if (node.replicas.all().stream().noneMatch(replica -> replica.engine.status().leads())) {
      SortedMap<Long, LogEnd> logs = node.recovery.logEnds(node.self);
      node.replicas
          .all()
          .forEach(replica ->
              logs.put(replica.group, LogEnd.of(replica.summary().engine(), replica.engine)));
      Inventory own =
          new Inventory(false, node.origin, node.marks.runs(), logs, node.recovery.dropped());
      node.outbox.send(to, new PeerMessage.InventoryResponse(number, own));
    }
  }
}
