package io.quorate.runtime.peer;

import io.quorate.bytes.Parcel;
import io.quorate.net.Lane;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.port.Ports;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// What a run of the node sends to its peers. Messages to one peer share a frame, which leaves at
/// the end of the run.
///
/// Owned by the node's thread.
public final class Outbox {
  private final Ports.Network network;
  private final Writes writes;
  private final ClusterUpgrade upgrade;
  private final PeerVersions versions;
  private final KnownPeers knownPeers;
  private final LeaderPlacement placement;
  private final Marks marks;
  private final BiConsumer<Long, List<RequestId>> notSent;
  private final Map<NodeId, OutgoingFrames> frames = new HashMap<>();

  /// Those of the frames to which this run has added something.
  private final List<OutgoingFrames> pendingFrames = new ArrayList<>();

  /// By group, the forwarded commands in frames of this run that were not sent. They are returned
  /// at its end: a full frame leaves at once, while a replica is still giving out its commands.
  private final Map<Long, List<RequestId>> unsentCommands = new TreeMap<>();

  Outbox(
      Ports.Network network,
      Writes writes,
      ClusterUpgrade upgrade,
      PeerVersions versions,
      KnownPeers knownPeers,
      LeaderPlacement placement,
      Marks marks,
      BiConsumer<Long, List<RequestId>> notSent) {
    this.network = network;
    this.writes = writes;
    this.upgrade = upgrade;
    this.versions = versions;
    this.knownPeers = knownPeers;
    this.placement = placement;
    this.marks = marks;
    this.notSent = notSent;
  }

  public void send(NodeId to, PeerMessage message) {
    OutgoingFrames frame =
        frames.computeIfAbsent(
            to, peer -> new OutgoingFrames(peer, new UnlessOverloaded(), this::keepUnsent));
    if (frame.isEmpty()) {
      pendingFrames.add(frame);
    }
    frame.add(message);
  }

  private void keepUnsent(long group, List<RequestId> commands) {
    unsentCommands.computeIfAbsent(group, key -> new ArrayList<>()).addAll(commands);
  }

  /// Sends the marks without waiting for other messages: followers send each other nothing else.
  public void sendMarks(NodeId to) {
    marks.takeAll(to).ifPresent(message -> send(to, message));
  }

  /// A node whose disk stalls for so long that it ignores its peers is silent as well. Otherwise
  /// groups that are quiescent would keep it as their leader.
  private final class UnlessOverloaded implements Ports.Network {
    @Override
    public boolean send(NodeId to, Parcel frame) {
      return maySend(to) && network.send(to, frame);
    }

    @Override
    public boolean send(NodeId to, Parcel frame, Lane lane) {
      return maySend(to) && network.send(to, frame, lane);
    }

    private boolean maySend(NodeId to) {
      return !writes.isOverloaded() && !upgrade.excludes(to);
    }

    @Override
    public boolean isBacklogged(NodeId to) {
      return network.isBacklogged(to);
    }
  }

  /// Whether this run has nothing to send so far.
  public boolean isEmpty() {
    return pendingFrames.isEmpty();
  }

  /// Adds a message to each frame that will be sent anyway.
  public void sendAlong(Function<NodeId, Optional<PeerMessage>> message) {
    for (OutgoingFrames frame : pendingFrames) {
      if (!frame.isEmpty()) {
        message.apply(frame.peer()).ifPresent(frame::add);
      }
    }
  }

  /// Sends all frames, together with this node's reports about itself.
  public void flush(long now) {
    for (OutgoingFrames frame : pendingFrames) {
      versions.tellAgain(frame.peer());
      placement.takeNews(frame.peer(), now).ifPresent(frame::add);
      if (versions.of(frame.peer()) >= 1) {
        knownPeers.takeNews(frame.peer()).ifPresent(frame::add);
      }
      marks.takeNews(frame.peer()).ifPresent(frame::add);
      frame.flush();
    }
    pendingFrames.clear();
    if (!unsentCommands.isEmpty()) {
      returnUnsent();
    }
  }

  private void returnUnsent() {
    unsentCommands.forEach((group, commands) -> {
      commands.sort(Comparator.comparingLong(RequestId::sequence));
      notSent.accept(group, commands);
    });
    unsentCommands.clear();
  }
}
