package io.quorate.net;

import io.netty.channel.ChannelHandlerContext;
import io.quorate.bytes.Bytes;
import io.quorate.net.HandshakeMessage.Code;
import io.quorate.net.HandshakeMessage.Dismissal;
import io.quorate.net.HandshakeMessage.Foreign;
import io.quorate.net.HandshakeMessage.Hello;
import io.quorate.net.HandshakeMessage.Refusal;
import io.quorate.net.HandshakeMessage.Welcome;
import java.util.Optional;

/// The dialer's side of a handshake: sends a hello, waits for the answer, and checks that the
/// intended node has answered.
final class DialerHandshake extends Handshake {
  private final PeerLink link;
  private Optional<Bytes> introduction = Optional.empty();

  DialerHandshake(ConnectionContext endpoint, PeerLink link) {
    super(endpoint);
    this.link = link;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) throws Exception {
    if (link.takeMayIntroduce()) {
      introduction = Optional.of(endpoint.admission().introduction(link.node()));
    }
    var unused =
        context.writeAndFlush(
            HandshakeCodec.encode(
                context.alloc(), new Hello(endpoint.self(), link.node(), introduction)));
    super.channelActive(context);
  }

  @Override
  void received(ChannelHandlerContext context, HandshakeMessage message) throws ProtocolViolation {
    if (message instanceof Welcome welcome) {
      welcome(context, welcome.from(), welcome.introduction());
    } else if (message instanceof Dismissal dismissal) {
      if (dismissal.from().node() == link.node()) {
        var unused =
            endpoint.admission().objection(dismissal.from(), dismissal.introduction(), true);
      }
      throw new ProtocolViolation("refused by the peer", dismissal.refusal().reason());
    } else if (message instanceof Refusal refusal
        && refusal.code() == Code.VERSION
        && introduction.isPresent()) {
      link.omitIntroductionOnce();
      endSilently(context);
    } else if (message instanceof Refusal refusal) {
      throw new ProtocolViolation("refused by the peer", refusal.reason());
    } else if (message instanceof Foreign foreign) {
      throw new ProtocolViolation("other version", foreign.difference());
    } else {
      throw new ProtocolViolation("malformed handshake", "not an answer to a hello");
    }
  }

  private void welcome(ChannelHandlerContext context, NodeIdentity peer, Optional<Bytes> introduced)
      throws ProtocolViolation {
    NodeIdentity self = endpoint.self();
    if (peer.cluster() != self.cluster()) {
      throw new ProtocolViolation(
          "other cluster", "%s answered, this cluster is %x".formatted(peer, self.cluster()));
    }
    if (!peer.clusterSettings().equals(self.clusterSettings())) {
      throw new ProtocolViolation(
          "other cluster settings",
          "%s is set up for %s, this node for %s"
              .formatted(peer, peer.clusterSettings(), self.clusterSettings()));
    }
    if (peer.node() != link.node()) {
      throw new ProtocolViolation(
          "other node", "%s answered in place of node %x".formatted(peer, link.node()));
    }
    requestAdmission(context, peer, introduced);
  }

  @Override
  void open(ChannelHandlerContext context, NodeIdentity peer) {
    context.pipeline().replace(this, "round-trips", new RoundTripProbe(endpoint, peer.node()));
    link.opened(context.channel());
  }

  @Override
  void refuse(ChannelHandlerContext context, NodeIdentity peer, String reason) {
    giveUp(context, new ProtocolViolation("not admitted", "%s: %s".formatted(peer, reason)));
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    super.channelInactive(context);
    if (!link.isClosed()) {
      // Has no effect if another reason was logged before.
      endWith(context, new ProtocolViolation("no handshake", "the peer closed it"));
    }
  }
}
