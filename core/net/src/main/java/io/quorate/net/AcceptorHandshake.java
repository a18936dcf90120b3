package io.quorate.net;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.quorate.bytes.Bytes;
import io.quorate.net.HandshakeMessage.Answer;
import io.quorate.net.HandshakeMessage.Code;
import io.quorate.net.HandshakeMessage.Dismissal;
import io.quorate.net.HandshakeMessage.Foreign;
import io.quorate.net.HandshakeMessage.Hello;
import io.quorate.net.HandshakeMessage.Inquiry;
import io.quorate.net.HandshakeMessage.Join;
import io.quorate.net.HandshakeMessage.PageRequest;
import io.quorate.net.HandshakeMessage.Refusal;
import io.quorate.net.HandshakeMessage.Welcome;
import io.quorate.net.tls.CertificateOrigin;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;

/// The acceptor's side of a handshake: answers a hello with a welcome or a refusal, or answers an
/// inquiry, a join request or a request for a page.
final class AcceptorHandshake extends Handshake {
  private final PeerAcceptor acceptor;

  /// Empty until it has arrived.
  private Optional<Hello> hello = Optional.empty();

  AcceptorHandshake(ConnectionContext endpoint, PeerAcceptor acceptor) {
    super(endpoint);
    this.acceptor = acceptor;
  }

  @Override
  void received(ChannelHandlerContext context, HandshakeMessage message) throws ProtocolViolation {
    if (message instanceof Hello received) {
      hello = Optional.of(received);
      greet(context, received);
    } else if (message instanceof Inquiry inquiry) {
      tell(context, acceptor.answerTo(inquiry.node()));
    } else if (message instanceof Join join) {
      boolean hasCertificate = ConnectionContext.certificate(context.channel()).isPresent();
      tell(context, acceptor.joins().answer(join.request(), hasCertificate));
    } else if (message instanceof PageRequest request) {
      show(context, acceptor.page(request.path()));
    } else if (message instanceof Foreign foreign) {
      refuse(context, Code.VERSION, "other version", foreign.difference());
    } else {
      throw new ProtocolViolation("malformed handshake", "an answer in place of a hello");
    }
  }

  private static void tell(ChannelHandlerContext context, Bytes answer) {
    context
        .writeAndFlush(HandshakeCodec.encode(context.alloc(), new Answer(answer)))
        .addListener(ChannelFutureListener.CLOSE);
  }

  private static void show(ChannelHandlerContext context, Bytes page) throws ProtocolViolation {
    if (page.isEmpty()) {
      throw new ProtocolViolation("not a peer", "sends a request of HTTP");
    }
    context
        .writeAndFlush(Unpooled.wrappedBuffer(page.asBuffer()))
        .addListener(ChannelFutureListener.CLOSE);
  }

  private void greet(ChannelHandlerContext context, Hello hello) {
    NodeIdentity self = endpoint.self();
    NodeIdentity from = hello.from();
    if (self.equals(NodeIdentity.NONE)) {
      refuse(context, from, "the dialed server has no data yet");
    } else if (from.cluster() != self.cluster()) {
      refuse(
          context,
          Code.CLUSTER,
          "other cluster",
          "%s dialed a node of cluster %x".formatted(from, self.cluster()));
    } else if (!from.clusterSettings().equals(self.clusterSettings())) {
      refuse(
          context,
          Code.SETTINGS,
          "other cluster settings",
          "%s is set up for %s, this cluster for %s"
              .formatted(from, from.clusterSettings(), self.clusterSettings()));
    } else if (hello.to() != self.node()) {
      refuse(
          context,
          Code.ADDRESSEE,
          "other addressee",
          "%s dialed node %x, this is node %x".formatted(from, hello.to(), self.node()));
    } else if (from.node() == self.node()) {
      refuse(context, from, "node %x is this node itself".formatted(self.node()));
    } else {
      checkCertificateOrigin(context, from);
    }
  }

  /// Checks that the certificate, if one is required, is valid for the address from which the node
  /// dialed and for a host at which the node is dialed. Then asks for its admission. Names are
  /// resolved on another thread.
  private void checkCertificateOrigin(ChannelHandlerContext context, NodeIdentity from) {
    Optional<X509Certificate> shown =
        switch (endpoint.tls().options().origin()) {
          case CERTIFIED -> ConnectionContext.certificate(context.channel());
          case ANYWHERE -> Optional.empty();
        };
    if (shown.isEmpty()
        || !(context.channel().remoteAddress() instanceof InetSocketAddress remote)) {
      requestAdmission(context, from, hello.flatMap(Hello::introduction));
      return;
    }
    X509Certificate certificate = shown.get();
    List<String> hosts = certifiedHosts(from.node());
    ConnectionContext.startThread(
        "trace-" + ConnectionContext.remoteHost(context.channel()),
        () -> {
          Optional<String> complaint =
              CertificateOrigin.complaint(certificate, remote.getAddress())
                  .or(() ->
                      hosts.isEmpty()
                          ? Optional.empty()
                          : CertificateOrigin.complaint(certificate, hosts));
          try {
            endpoint.loop().execute(() -> certificateChecked(context, from, complaint));
          } catch (RejectedExecutionException e) {
            // The loop was closed meanwhile.
          }
        });
  }

  /// The hosts at which a node is dialed with TLS. The certificate that it shows when it dials must
  /// be valid for one of them. Empty if nodes use a separate certificate for dialing.
  private List<String> certifiedHosts(long node) {
    return endpoint.tls().options().dialing().isPresent()
        ? List.of()
        : acceptor.addresses(node).stream().filter(HostPort::tls).map(HostPort::host).toList();
  }

  private void certificateChecked(
      ChannelHandlerContext context, NodeIdentity from, Optional<String> complaint) {
    if (complaint.isPresent()) {
      refuse(context, from, complaint.get());
    } else if (!isOver(context.channel())) {
      requestAdmission(context, from, hello.flatMap(Hello::introduction));
    }
  }

  @Override
  void open(ChannelHandlerContext context, NodeIdentity peer) {
    var unused =
        context.writeAndFlush(
            HandshakeCodec.encode(context.alloc(), new Welcome(endpoint.self(), introduction())));
    acceptor.admitted(peer.node(), context.channel());
    context.pipeline().replace(this, "frames", new FrameReader(endpoint, peer.node()));
  }

  @Override
  void refuse(ChannelHandlerContext context, NodeIdentity peer, String reason) {
    refuse(context, Code.NOT_ADMITTED, "not admitted", "%s: %s".formatted(peer, reason));
  }

  private void refuse(ChannelHandlerContext context, Code code, String kind, String text) {
    if (endWith(context, new ProtocolViolation(kind, text))) {
      Refusal refusal = new Refusal(code, text);
      HandshakeMessage answer =
          introduction()
              .<HandshakeMessage>map(own -> new Dismissal(endpoint.self(), own, refusal))
              .orElse(refusal);
      context
          .writeAndFlush(HandshakeCodec.encode(context.alloc(), answer))
          .addListener(ChannelFutureListener.CLOSE);
    }
  }

  /// That of this node, if the dialer can read it.
  private Optional<Bytes> introduction() {
    return hello
        .filter(received -> received.introduction().isPresent())
        .map(received -> endpoint.admission().introduction(received.from().node()));
  }
}
