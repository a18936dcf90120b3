package io.quorate.runtime.peer;

import io.quorate.net.Lane;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.runtime.codec.PeerCodec;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.port.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/// The messages of one run to one peer, in as few frames as possible. While earlier frames wait for
/// a slow connection, there is a frame for each [Lane].
final class OutgoingFrames {
  /// A frame ends when it is longer than this, so that the peer can begin to handle it, and one
  /// that may overtake it does not wait long for its end.
  private static final int FRAME_BYTES = 256 << 10;

  private final NodeId peer;
  private final Ports.Network network;

  /// Gets the forwarded commands that were certainly not sent, by group.
  private final BiConsumer<Long, List<RequestId>> notSent;

  private final Frame urgent = new Frame(Lane.URGENT);
  private final Frame shortOnes = new Frame(Lane.SHORT);
  private final Frame rest = new Frame(Lane.LONG);
  private final Frame bulk = new Frame(Lane.BULK);

  /// Whether earlier frames waited when the first of these messages was added. It must not change
  /// before all are sent: otherwise later ones could overtake earlier ones of the same lane.
  private boolean isBacklogged;

  private boolean isEmpty = true;

  private final class Frame {
    private final Lane lane;
    private final PeerCodec codec = new PeerCodec();
    private final List<PeerMessage.Forward> forwards = new ArrayList<>();

    Frame(Lane lane) {
      this.lane = lane;
    }

    void add(PeerMessage message) {
      codec.add(message);
      if (message instanceof PeerMessage.Forward forward) {
        forwards.add(forward);
      }
    }

    void send() {
      if (codec.size() > 0 && !network.send(peer, codec.finish(), lane)) {
        for (PeerMessage.Forward forward : forwards) {
          notSent.accept(
              forward.group(), forward.commands().stream().map(Content.Command::id).toList());
        }
      }
      forwards.clear();
    }
  }

  OutgoingFrames(NodeId peer, Ports.Network network, BiConsumer<Long, List<RequestId>> notSent) {
    this.peer = peer;
    this.network = network;
    this.notSent = notSent;
  }

  NodeId peer() {
    return peer;
  }

  boolean isEmpty() {
    return isEmpty;
  }

  void add(PeerMessage message) {
    if (isEmpty) {
      isBacklogged = network.isBacklogged(peer);
      isEmpty = false;
    }
    Frame frame = isBacklogged ? frame(message.lane()) : rest;
    frame.add(message);
    if (frame.codec.size() > FRAME_BYTES) {
      flush();
    }
  }

  private Frame frame(Lane lane) {
    return switch (lane) {
      case URGENT -> urgent;
      case SHORT -> shortOnes;
      case LONG -> rest;
      case BULK -> bulk;
    };
  }

  void flush() {
    isEmpty = true;
    urgent.send();
    shortOnes.send();
    rest.send();
    bulk.send();
  }
}
