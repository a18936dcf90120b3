package io.quorate.server.service.quorate;

import io.quorate.api.observation.Agreed;
import io.quorate.api.observation.DiskFreed;
import io.quorate.api.observation.DiskFull;
import io.quorate.api.observation.DiskResumed;
import io.quorate.api.observation.DiskStalled;
import io.quorate.api.observation.Diverged;
import io.quorate.api.observation.EpochEntered;
import io.quorate.api.observation.GroupDropped;
import io.quorate.api.observation.GroupHosted;
import io.quorate.api.observation.LeaderElected;
import io.quorate.api.observation.LeaderLost;
import io.quorate.api.observation.MarginLost;
import io.quorate.api.observation.MembersChanged;
import io.quorate.api.observation.PeerConnected;
import io.quorate.api.observation.PeerLost;
import io.quorate.api.observation.ServerId;
import io.quorate.api.observation.SnapshotInstalled;
import io.quorate.api.observation.SnapshotSent;
import io.quorate.api.observation.SnapshotTaken;
import io.quorate.api.observation.TransferBegun;
import io.quorate.api.observation.TransferEnded;
import io.quorate.api.observation.WatchObservationsResponse;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.event.EventDelivery;
import io.quorate.runtime.event.NodeEvent;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/// Converts node events to protocol buffer messages.
final class NodeEventMapper {
  private NodeEventMapper() {}

  static WatchObservationsResponse of(EventDelivery seen) {
    WatchObservationsResponse.Builder response = WatchObservationsResponse.newBuilder();
    return switch (seen) {
      case EventDelivery.Missed(var count) -> response.setMissed(count).build();
      case EventDelivery.Delivered(var sequence, var at, var what) -> {
        io.quorate.api.observation.Observation.Builder builder =
            io.quorate.api.observation.Observation.newBuilder()
                .setSequence(sequence)
                .setAtMs(at.toEpochMilli());
        if (what instanceof NodeEvent.OfGroup ofGroup) {
          builder.setGroup(ofGroup.group());
        }
        yield response.setObservation(put(builder, what)).build();
      }
    };
  }

  private static io.quorate.api.observation.Observation.Builder put(
      io.quorate.api.observation.Observation.Builder to, NodeEvent what) {
    return switch (what) {
      case NodeEvent.LeaderElected(_, var epoch, var leader) ->
          to.setLeaderElected(LeaderElected.newBuilder().setEpoch(epoch).setLeader(id(leader)));
      case NodeEvent.LeaderLost(_, var epoch, var former) ->
          to.setLeaderLost(LeaderLost.newBuilder().setEpoch(epoch).setFormer(id(former)));
      case NodeEvent.EpochChanged(_, var epoch) ->
          to.setEpochEntered(EpochEntered.newBuilder().setEpoch(epoch));
      case NodeEvent.LeaderTransferStarted(_, var target) ->
          to.setTransferBegun(TransferBegun.newBuilder().setTarget(id(target)));
      case NodeEvent.LeaderTransferEnded(_, var target, var leads) ->
          to.setTransferEnded(TransferEnded.newBuilder().setTarget(id(target)).setLeads(leads));
      case NodeEvent.QuorumSlow(_, var broadcastTime) ->
          to.setMarginLost(MarginLost.newBuilder().setBroadcastUs(micros(broadcastTime)));
      case NodeEvent.GroupHosted _ -> to.setGroupHosted(GroupHosted.getDefaultInstance());
      case NodeEvent.GroupDropped _ -> to.setGroupDropped(GroupDropped.getDefaultInstance());
      case NodeEvent.MembersChanged(_, var index, var members) ->
          to.setMembersChanged(of(index, members));
      case NodeEvent.SnapshotTaken(_, var index, var bytes) ->
          to.setSnapshotTaken(SnapshotTaken.newBuilder().setIndex(index).setBytes(bytes));
      case NodeEvent.SnapshotSent(_, var receiver, var index) ->
          to.setSnapshotSent(SnapshotSent.newBuilder().setTo(id(receiver)).setIndex(index));
      case NodeEvent.SnapshotInstalled(_, var index) ->
          to.setSnapshotInstalled(SnapshotInstalled.newBuilder().setIndex(index));
      case NodeEvent.ReplicasDiverged(_, var index, var nodes, var decided) ->
          to.setDiverged(
              Diverged.newBuilder().setIndex(index).addAllServers(ids(nodes)).setDecided(decided));
      case NodeEvent.ReplicasConsistent(_, var index) ->
          to.setAgreed(Agreed.newBuilder().setIndex(index));
      case NodeEvent.PeerConnected(var peer) ->
          to.setPeerConnected(PeerConnected.newBuilder().setPeer(id(peer)));
      case NodeEvent.PeerDisconnected(var peer) ->
          to.setPeerLost(PeerLost.newBuilder().setPeer(id(peer)));
      case NodeEvent.DiskFull _ -> to.setDiskFull(DiskFull.getDefaultInstance());
      case NodeEvent.DiskSpaceFreed _ -> to.setDiskFreed(DiskFreed.getDefaultInstance());
      case NodeEvent.DiskStalled _ -> to.setDiskStalled(DiskStalled.getDefaultInstance());
      case NodeEvent.DiskResumed(var stalledFor) ->
          to.setDiskResumed(DiskResumed.newBuilder().setStalledMs(stalledFor.toMillis()));
    };
  }

  private static MembersChanged.Builder of(long index, Configuration members) {
    return MembersChanged.newBuilder()
        .setIndex(index)
        .addAllVoters(ids(members.voters()))
        .addAllOutgoing(ids(members.outgoing()))
        .addAllLearners(ids(members.learners()));
  }

  private static long micros(Duration duration) {
    return duration.toNanos() / 1000;
  }

  private static ServerId id(NodeId node) {
    return ServerId.newBuilder().setId(node.value()).build();
  }

  private static List<ServerId> ids(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeEventMapper::id).toList();
  }
}
