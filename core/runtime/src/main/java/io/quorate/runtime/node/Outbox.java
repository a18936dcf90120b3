package io.quorate.runtime.node;

import io.quorate.bytes.Parcel;
import io.quorate.net.Lane;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.runtime.codec.PeerMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// What a run of the node sends to its peers. Messages to one peer share a frame, which leaves at
/// the end of the run.
///
/// Owned by the node's thread.
public final class Outbox {
  private final Node node;
  private final Map<NodeId, OutgoingFrames> frames = new HashMap<>();

  /// Those of the frames to which this run has added something.
  private final List<OutgoingFrames> addressed = new ArrayList<>();

  Outbox(Node node) {
    this.node = node;
  }

  public void send(NodeId to, PeerMessage message) {
    OutgoingFrames frame =
        frames.computeIfAbsent(
            to, peer -> new OutgoingFrames(peer, new UnlessOverloaded(), this::notSent));
    if (frame.isEmpty()) {
      addressed.add(frame);
    }
    frame.add(message);
  }

  private void notSent(long group, List<RequestId> commands) {
    node.replicas.get(group).ifPresent(replica -> replica.requests.commands.notTaken(commands));
  }

  /// A node whose disk stalls for so long that it ignores its peers is silent as well. Otherwise
  /// groups that are quiescent would keep it as their leader.
  private final class UnlessOverloaded implements Ports.Network {
    @Override
    public boolean send(NodeId to, Parcel frame) {
      return maySend(to) && node.ports.network().send(to, frame);
    }

    @Override
    public boolean send(NodeId to, Parcel frame, Lane lane) {
      return maySend(to) && node.ports.network().send(to, frame, lane);
    }

    private boolean maySend(NodeId to) {
      return !node.writes.isOverloaded() && !node.upgrade.excludes(to);
    }

    @Override
    public boolean isBacklogged(NodeId to) {
      return node.ports.network().isBacklogged(to);
    }
  }

  /// Whether this run has nothing to send so far.
  public boolean isEmpty() {
    return addressed.isEmpty();
  }

  /// Adds a message to each frame that will be sent anyway.
  public void sendAlong(Function<NodeId, Optional<PeerMessage>> message) {
    for (OutgoingFrames frame : addressed) {
      if (!frame.isEmpty()) {
        message.apply(frame.peer()).ifPresent(frame::add);
      }
    }
  }

  /// Sends all frames, together with this node's reports about itself.
  public void flush(long now) {
    for (OutgoingFrames frame : addressed) {
      node.versions.tellAgain(frame.peer());
      node.placement.news(frame.peer(), now).ifPresent(frame::add);
      if (node.versions.of(frame.peer()) >= 1) {
        node.peers.news(frame.peer()).ifPresent(frame::add);
      }
      node.marks.news(frame.peer()).ifPresent(frame::add);
      frame.flush();
    }
    addressed.clear();
  }
}
