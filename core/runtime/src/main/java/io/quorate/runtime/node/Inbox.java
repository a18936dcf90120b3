package io.quorate.runtime.node;

import io.quorate.bytes.Parcel;
import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Ancestry;
import io.quorate.runtime.codec.GroupCopy;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.codec.MalformedException;
import io.quorate.runtime.codec.MemberNotice;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.peer.ClusterUpgrade;
import io.quorate.runtime.peer.ForcedRemovals;
import io.quorate.runtime.peer.KnownPeers;
import io.quorate.runtime.peer.LeaderPlacement;
import io.quorate.runtime.peer.Marks;
import io.quorate.runtime.peer.NodeHeartbeats;
import io.quorate.runtime.peer.Outbox;
import io.quorate.runtime.peer.PeerVersions;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.recovery.WriteFilter;
import io.quorate.runtime.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands the messages of peers to the parts of the node that they are for.
///
/// Owned by the node's thread.
final class Inbox {
  private static final Logger LOG = LoggerFactory.getLogger(Inbox.class);

  private final NodeContext context;
  private final RecoveredState recovery;
  private final Writes writes;
  private final ClusterUpgrade upgrade;
  private final PeerVersions versions;
  private final KnownPeers knownPeers;
  private final LeaderPlacement placement;
  private final Marks marks;
  private final Outbox outbox;
  private final NodeHeartbeats heartbeats;
  private final ForcedRemovals forcedRemovals;
  private final Replicas replicas;
  private final RegisterGroups registers;
  private final AncestryExchange ancestry;
  private final Foundings foundings;
  private BiConsumer<NodeId, MemberNotice> memberNotices = (_, _) -> {};
  private WriteFilter writeFilter = WriteFilter.ALL_COMMANDS;

  /// The peers for which an inventory is being read.
  private final Set<NodeId> awaitingInventory = new TreeSet<>();

  Inbox(
      NodeContext context,
      RecoveredState recovery,
      Writes writes,
      Peers peers,
      Replicas replicas,
      RegisterGroups registers,
      AncestryExchange ancestry,
      Foundings foundings) {
    this.context = context;
    this.recovery = recovery;
    this.writes = writes;
    this.upgrade = peers.upgrade();
    this.versions = peers.versions();
    this.knownPeers = peers.knownPeers();
    this.placement = peers.placement();
    this.marks = peers.marks();
    this.outbox = peers.outbox();
    this.heartbeats = peers.heartbeats();
    this.forcedRemovals = peers.forcedRemovals();
    this.replicas = replicas;
    this.registers = registers;
    this.ancestry = ancestry;
    this.foundings = foundings;
  }

  /// Sets the listener for what embedded nodes send about their members.
  void onMemberNotice(BiConsumer<NodeId, MemberNotice> listener) {
    memberNotices = listener;
  }

  void useWriteFilter(WriteFilter filter) {
    writeFilter = filter;
  }

  /// A frame has arrived from a peer. A frame that cannot be read is dropped.
  void received(NodeId from, Parcel frame) {
    boolean isHeartbeat = false;
    try {
      for (PeerMessage message : PeerCodec.decode(frame)) {
        if (ancestry.ignores(from) && message.isSentByMember()) {
          continue;
        }
        isHeartbeat |= message.isSentByMember();
        received(from, message, frame);
      }
    } catch (MalformedException e) {
      isHeartbeat = true; // from a member with a later release
      LOG.warn("dropped a frame from {}: {}", context.names().of(from), e.getMessage());
    }
    if (isHeartbeat) {
      heartbeats.heard(from);
      foundings.heard(from);
    }
  }

  private void received(NodeId from, PeerMessage message, Parcel frame) {
    switch (message) {
      case PeerMessage.Notice(var group, var content) when group == MemberNotice.GROUP ->
          memberNotices.accept(from, MemberNotice.decode(content));
      case PeerMessage.OfGroup _, PeerMessage.Register _ when writes.isOverloaded() -> {
        // lost
      }
      case PeerMessage.OfGroup ofGroup ->
          replicas
              .get(ofGroup.group())
              .ifPresentOrElse(
                  replica -> replica.receive(from, ofGroup), () -> notHosted(from, ofGroup, frame));
      case PeerMessage.Register register -> registers.receive(from, register);
      case PeerMessage.NodeHealth health -> placement.heard(from, health, context.now());
      case PeerMessage.DiskRebuildRequest(var number) -> {
        outbox.send(from, summaries(number));
        Map<NodeId, List<HostPort>> addresses = knownPeers.addresses();
        if (versions.of(from) >= PeerMessage.Version.REJOIN && !addresses.isEmpty()) {
          outbox.send(from, new PeerMessage.Addresses(addresses));
        }
      }
      case PeerMessage.InventoryRequest(var number) -> sendInventory(from, number);
      case PeerMessage.Version version -> {
        versions.received(from, version);
        upgrade.askAgain(from);
        outbox.sendMarks(from);
      }
      case PeerMessage.AncestryReport(var theirs) -> ancestry.received(from, theirs);
      case PeerMessage.VersionReport report -> upgrade.received(from, report);
      case PeerMessage.Marks(var byMember) -> marks.received(from, byMember);
      case PeerMessage.Incarnations(var byMember) ->
          knownPeers.incarnationsReceived(from, byMember);
      case PeerMessage.ForcedRemoval removal -> forcedRemovals.received(removal);
      case PeerMessage.NodeHeartbeat _ -> heartbeatReceived(from);
      case PeerMessage.DiskRebuildResponse _,
          PeerMessage.InventoryResponse _,
          PeerMessage.Addresses _ -> {} // of a finished rebuild
    }
  }

  /// Every frame is a heartbeat. This one also says that a quiescent group of the peer counts this
  /// node as a member. If no group here is quiescent with that peer, a replica was left behind.
  private void heartbeatReceived(NodeId from) {
    if (!heartbeats.isWatched(from)) {
      replicas.all().forEach(Replica::mayBeLeftBehind);
    }
  }

  /// This node does not host the group. If that is because it is no member, or has dropped the
  /// group, a peer should not wait for a snapshot from here.
  private void notHosted(NodeId from, PeerMessage.OfGroup message, Parcel frame) {
    if (recovery.isUnhosted(message.group())) {
      return; // it will be hosted soon
    }
    if (message instanceof PeerMessage.SnapshotRequest request) {
      outbox.send(from, request.refusal());
    } else if (message instanceof PeerMessage.Protocol protocol
        && !recovery.dropped().contains(message.group())) {
      foundings.arrivedEarly(from, protocol, frame.encodedLength());
    }
  }

  /// What this node knows of its groups, for a peer that rebuilds its disk.
  private PeerMessage.DiskRebuildResponse summaries(long number) {
    List<PeerMessage.ReplicaSummary> summaries = new ArrayList<>(recovery.summaries());
    replicas.all().forEach(replica -> summaries.add(replica.summary()));
    return new PeerMessage.DiskRebuildResponse(
        number,
        false,
        !registers.isEmpty(),
        summaries,
        recovery.incarnations(),
        recovery.dropped());
  }

  /// A node that stops has stopped to follow its peers, and will answer as an older copy.
  private void sendInventory(NodeId to, long number) {
    if (versions.compares(to) && !ancestry.isStopping() && awaitingInventory.add(to)) {
      SortedMap<Long, GroupCopy> groups =
          recovery.copies(context.self(), writeFilter, Inventory.WRITES_SENT);
      SortedSet<Long> runs = new TreeSet<>();
      marks.all().values().forEach(mark -> runs.add(mark.run()));
      Ancestry own = ancestry.own();
      SortedSet<Long> allRuns = new TreeSet<>(marks.runs());
      Consumer<SortedMap<Long, GroupCopy>> respond =
          hosted -> {
            awaitingInventory.remove(to);
            groups.putAll(hosted);
            Inventory inventory =
                new Inventory(
                    false,
                    own,
                    allRuns,
                    groups,
                    recovery.releases().abstentions(groups),
                    recovery.dropped());
            if (!ancestry.isStopping()) {
              outbox.send(to, new PeerMessage.InventoryResponse(number, inventory));
            }
          };
      new InventoryReads(replicas, writeFilter, runs, respond).proceed();
    }
  }
}
