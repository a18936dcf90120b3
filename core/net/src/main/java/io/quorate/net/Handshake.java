package io.quorate.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.quorate.bytes.Bytes;
import io.quorate.net.tls.TlsFailure;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One side of a handshake: waits for one message, asks [Admission] about the node, which may take
/// a while, and then replaces itself in the pipeline by the handler for frames. All of that has to
/// end within the handshake timeout.
abstract class Handshake extends ConnectionReader {
  private boolean received;
  private Alarm timeout = () -> {};

  /// The connection that waits for its verdict, or null. A verdict may wait for a stalled disk for
  /// hours while the peer dials again and again. The callback refers to this field and not to the
  /// connection, so that closed connections can be collected.
  private @Nullable ChannelHandlerContext judged;

  Handshake(ConnectionContext endpoint) {
    super(endpoint);
  }

  abstract void received(ChannelHandlerContext context, HandshakeMessage message)
      throws ProtocolViolation;

  /// Called when the node was admitted. Frames follow.
  abstract void open(ChannelHandlerContext context, NodeIdentity peer);

  /// Called when the node was not admitted.
  abstract void refuse(ChannelHandlerContext context, NodeIdentity peer, String reason);

  final void requestAdmission(
      ChannelHandlerContext context, NodeIdentity peer, Optional<Bytes> introduction) {
    Optional<String> objection =
        endpoint
            .admission()
            .objection(peer, introduction.orElse(Bytes.EMPTY), this instanceof DialerHandshake);
    if (objection.isPresent()) {
      refuse(context, peer, objection.get());
      return;
    }
    judged = context;
    endpoint
        .admission()
        .admit(
            peer,
            verdict -> {
              if (endpoint.loop().inLoop()) {
                decide(peer, verdict);
              } else {
                endpoint.loop().execute(() -> decide(peer, verdict));
              }
            });
  }

  private void decide(NodeIdentity peer, Optional<String> verdict) {
    ChannelHandlerContext context = judged;
    if (context == null || isOver(context.channel())) {
      return;
    }
    judged = null;
    verdict.ifPresentOrElse(reason -> refuse(context, peer, reason), () -> open(context, peer));
  }

  @Override
  final void read(ChannelHandlerContext context, ByteBuf in) throws ProtocolViolation {
    if (received) {
      throw new ProtocolViolation("malformed handshake", "bytes before the answer");
    }
    Optional<HandshakeMessage> message = HandshakeCodec.decode(in);
    if (message.isPresent()) {
      received = true;
      received(context, message.get());
    }
  }

  /// Logs a failed TLS handshake. The TLS handler itself informs the other side and closes the
  /// connection.
  @Override
  public final void userEventTriggered(ChannelHandlerContext context, Object event)
      throws Exception {
    if (event instanceof SslHandshakeCompletionEvent handshake
        && !handshake.isSuccess()
        && !(handshake.cause() instanceof ClosedChannelException)) {
      endWith(context, new ProtocolViolation("no TLS", TlsFailure.reason(handshake.cause())));
    }
    super.userEventTriggered(context, event);
  }

  @Override
  public final void handlerAdded(ChannelHandlerContext context) {
    timeout =
        endpoint
            .loop()
            .schedule(
                endpoint.options().handshakeTimeout(),
                () ->
                    giveUp(
                        context,
                        new ProtocolViolation(
                            "no handshake",
                            "nothing came within %d ms"
                                .formatted(endpoint.options().handshakeTimeout().toMillis()))));
  }

  @Override
  protected final void handlerRemoved0(ChannelHandlerContext context) {
    timeout.cancel();
    judged = null;
  }
}
