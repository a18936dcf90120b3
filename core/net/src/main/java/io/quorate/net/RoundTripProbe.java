package io.quorate.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Measures the round-trip time to a peer periodically, on the connection that was dialed to it.
/// Reading from this connection also detects when the peer closes it.
///
/// The next ping is sent only after the answer to the one before.
final class RoundTripProbe extends ConnectionReader {
  static final Duration INTERVAL = Duration.ofSeconds(3);

  private final long peer;
  private final FrameCodec codec;

  /// The number of the last ping, from 1.
  private int lastAsked;

  private int lastAnswered;
  private long askedAt;

  RoundTripProbe(ConnectionContext endpoint, long peer) {
    super(endpoint);
    this.peer = peer;
    this.codec = new FrameCodec(endpoint.options().frameBytesMax());
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    askLater(context);
  }

  private void askLater(ChannelHandlerContext context) {
    var unused =
        context.executor().schedule(() -> ask(context), INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void ask(ChannelHandlerContext context) {
    if (isOver(context.channel())) {
      return;
    }
    lastAsked++;
    askedAt = System.nanoTime();
    var unused =
        context.writeAndFlush(codec.encodePing(context.alloc(), lastAsked), context.voidPromise());
  }

  @Override
  void read(ChannelHandlerContext context, ByteBuf in) throws ProtocolViolation {
    if (in.readableBytes() < Integer.BYTES) {
      return;
    }
    int answered = in.readInt();
    if (answered < 1 || answered > lastAsked) {
      throw new ProtocolViolation("unexpected bytes", "no answer to what this node has asked");
    }
    if (answered > lastAnswered) {
      lastAnswered = answered;
      endpoint.meter().of(peer).answered(System.nanoTime() - askedAt);
      askLater(context);
    }
  }
}
